package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/hashicorp/raft-wal/segment"
	waltypes "github.com/hashicorp/raft-wal/types"
)

// What raft-wal does not check
//
// raft-wal checks the last append of the tail segment when it opens a log, and
// where a frame cannot be read it takes the entries before for all that there were.
// So the segments are read here first, all of them: each append ends with a commit
// frame that has the CRC-32C of all its bytes.
//
//	segment  header (32 bytes), appends, zeroes to the end of the file
//	append   entries, in the last of a sealed segment an index, commit
//	frame    type (1 entry, 2 index, 3 commit), 3 zeroes, uint32 length or CRC,
//	         the data, zeroes up to a multiple of 8
//
// At most one append is not durable at any time (see lateFiles), so a power cut can
// only tear the last one of the tail segment; nobody was told that it is stored.
// What it leaves out are whole sectors of a file that was full of zeroes. An append
// that is wrong in any other way was damaged later. One that lost a sector by damage
// looks torn: then the end of the log tells, which is compared with the index that
// it had reached (metaContent.Reached) and with the database (Store.CheckReaches).
const (
	segmentHeaderBytes = 32
	frameHeaderBytes   = 8
	sectorBytes        = 512

	frameEntry, frameIndex, frameCommit = 1, 2, 3

	// segmentBytesMax bounds what is read of a segment: one append may exceed its
	// size limit, by an entry of EntryBytesMax and the frames around it.
	segmentBytesMax = 1 << 30
)

// segmentScan is what a segment's file holds.
type segmentScan struct {
	data    []byte
	end     int // after the last whole append
	entries int // in whole appends
	sealed  bool
	lengths []uint32 // of the entries' frames
}

// scan reads the appends of a segment up to the first that is not whole.
func (s *segmentScan) scan() {
	s.end, s.entries, s.sealed = 0, 0, false
	at, entries, sealed := segmentHeaderBytes, 0, false
	for at+frameHeaderBytes <= len(s.data) {
		kind, word := s.data[at], binary.LittleEndian.Uint32(s.data[at+4:])
		switch {
		case binary.LittleEndian.Uint32(s.data[at:])>>8 != 0:
			return // the three bytes after the type are zeroes
		case kind == frameCommit:
			if crc32.Checksum(s.data[s.end:at], crc32.MakeTable(crc32.Castagnoli)) != word {
				return
			}
			at += frameHeaderBytes
			s.end, s.entries, s.sealed = at, entries, sealed
			if sealed {
				return
			}
		case kind == frameEntry || kind == frameIndex:
			if uint64(word) > uint64(len(s.data)-at-frameHeaderBytes) {
				return
			}
			at += frameHeaderBytes + (int(word)+7)&^7
			if sealed = kind == frameIndex; !sealed {
				entries++
				s.lengths = append(s.lengths, word)
			}
		default:
			return
		}
	}
}

// measure notes the sizes of those entries, up to the last, that still belong to the log.
func (s *segmentScan) measure(info waltypes.SegmentInfo, last uint64, sizes *sizes) {
	for index := max(info.MinIndex, info.BaseIndex); index <= last; index++ {
		sizes.add(span{index, index, uint64(s.lengths[index-info.BaseIndex]) + 2*frameHeaderBytes})
	}
}

// rest returns where the bytes that are not zero end, at a frame's boundary.
func (s *segmentScan) rest() int {
	end := len(s.data)
	for end > s.end && s.data[end-1] == 0 {
		end--
	}
	return min((end+frameHeaderBytes-1)&^(frameHeaderBytes-1), len(s.data))
}

// torn tells whether what follows the whole appends can be one that a power cut
// tore, and not one that was whole.
func (s *segmentScan) torn(rest int) bool {
	for from := s.end; from < rest; {
		to := min(from/sectorBytes*sectorBytes+sectorBytes, rest)
		if allZero(s.data[from:to]) {
			return true
		}
		from = to
	}
	// Nothing is missing within. Something is at its end, unless the last frame is a
	// commit, by its type or by its checksum.
	last := rest - frameHeaderBytes
	if last < s.end {
		return true
	}
	crc := crc32.Checksum(s.data[s.end:last], crc32.MakeTable(crc32.Castagnoli))
	return binary.LittleEndian.Uint32(s.data[last:]) != frameCommit && binary.LittleEndian.Uint32(s.data[last+4:]) != crc
}

func allZero(b []byte) bool {
	for _, c := range b {
		if c != 0 {
			return false
		}
	}
	return true
}

// checkSegments reads all segments. It cuts off what a power cut left of the last
// append, so that the file is zeroes from there on, and tells by an ErrDamaged
// what is wrong otherwise. It notes the sizes of the entries that it finds.
func checkSegments(dir string, files VFS, meta *metaStore, sizes *sizes) error {
	state, err := meta.Load(dir)
	if err != nil {
		return err
	}
	last := uint64(0)
	var buffer bytes.Buffer
	for i, info := range state.Segments {
		if info.SealTime.IsZero() != (i == len(state.Segments)-1) {
			return damaged("%s names segments in a wrong order", metaName)
		}
		s, err := readSegment(dir, files, info, &buffer)
		if errors.Is(err, fs.ErrNotExist) && info.SealTime.IsZero() {
			break // a crash came before it was made
		}
		if err != nil {
			return err
		}
		if info.SealTime.IsZero() {
			if err := s.checkTail(dir, files, info); err != nil {
				return err
			}
			if s.entries > 0 {
				last = info.BaseIndex + uint64(s.entries) - 1
				s.measure(info, last, sizes)
			}
			break
		}
		if !s.sealed || info.MaxIndex >= info.BaseIndex+uint64(s.entries) {
			return damaged("segment %s has %d sound entries of %d", segment.FileName(info), s.entries, info.MaxIndex-info.BaseIndex+1)
		}
		last = info.MaxIndex
		s.measure(info, last, sizes)
	}
	if reached := meta.content.Reached; last < reached {
		return damaged("it ends at index %d, but had reached %d", last, reached)
	}
	meta.reached(last)
	return nil
}

// readSegment reads a segment's file into the buffer, and its whole appends.
func readSegment(dir string, files VFS, info waltypes.SegmentInfo, buffer *bytes.Buffer) (*segmentScan, error) {
	f, err := files.OpenReader(dir, segment.FileName(info))
	if errors.Is(err, fs.ErrNotExist) && !info.SealTime.IsZero() {
		return nil, damaged("segment %s is missing", segment.FileName(info))
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	buffer.Reset()
	if _, err := buffer.ReadFrom(io.NewSectionReader(f, 0, segmentBytesMax)); err != nil {
		return nil, fmt.Errorf("read segment %s: %w", segment.FileName(info), err)
	}
	s := &segmentScan{data: buffer.Bytes()}
	s.scan()
	if s.end == 0 {
		return s, nil
	}
	// The checksum of the first append covers the header: it is one that was
	// written, but maybe that of another file.
	if binary.LittleEndian.Uint64(s.data[8:]) != info.BaseIndex || binary.LittleEndian.Uint64(s.data[16:]) != info.ID {
		return nil, damaged("segment %s has the content of another one", segment.FileName(info))
	}
	return s, nil
}

// checkTail looks at what follows the last whole append of the tail segment. What it
// keeps is durable afterwards: the process may have ended before its sync.
func (s *segmentScan) checkTail(dir string, files VFS, info waltypes.SegmentInfo) error {
	rest := s.rest()
	if s.sealed {
		rest = s.end
	}
	if rest > s.end && !s.torn(rest) {
		return damaged("segment %s is wrong after its entry %d", segment.FileName(info), int(info.BaseIndex)+s.entries-1)
	}
	f, err := files.OpenWriter(dir, segment.FileName(info))
	if err != nil {
		return err
	}
	if rest > s.end {
		_, err = f.WriteAt(make([]byte, rest-s.end), int64(s.end))
	}
	return errors.Join(err, f.Sync(), f.Close())
}
