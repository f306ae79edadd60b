package builtin

import (
	"cmp"
	"encoding/binary"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// UUIDTime is the time in a UUID of version 7: 48 bits of milliseconds since 1970, and 12 bits of a fraction (RFC 9562 §6.2, method 3).
type UUIDTime int64

const (
	uuidFractionBits = 12
	uuidMillisEnd    = 1 << 48
	unixMicros       = postgresEpoch * 1_000_000                     // from 1970 to PostgreSQL's epoch
	gregorianTicks   = 0x01b21dd213814000 + postgresEpoch*10_000_000 // from 1582-10-15 to PostgreSQL's epoch, in units of 100 ns
)

// uuidTimeOf converts a time or a span in microseconds.
func uuidTimeOf(micros int64) UUIDTime {
	return UUIDTime(micros/1000<<uuidFractionBits + micros%1000<<uuidFractionBits/1000)
}

// AscendingUUID is the name of the function whose results ascend within a session.
const AscendingUUID = "uuidv7"

func registerUUIDVersions(r *registry) {
	r.scalar("uuidv7", ascendingUUID)
	r.scalar("uuidv7_interval", ascendingUUID)
	r.does(effect.AsksSession, "uuidv7", "uuidv7_interval")
	r.scalar("uuid_extract_version", func(_ *Env, a []types.Value) (types.Value, error) {
		if version, ok := uuidVersion(a[0].Bytes); ok {
			return types.IntValue(int64(version)), nil
		}
		return types.Value{}, nil
	})
	r.scalar("uuid_extract_timestamp", func(_ *Env, a []types.Value) (types.Value, error) {
		version, _ := uuidVersion(a[0].Bytes)
		switch version {
		case 1:
			head := binary.BigEndian.Uint64(a[0].Bytes)
			ticks := int64(head&0xfff<<48 | head>>16&0xffff<<32 | head>>32)
			return types.IntValue(ticks/10 - gregorianTicks/10), nil
		case 7:
			return types.IntValue(int64(binary.BigEndian.Uint64(a[0].Bytes)>>16)*1000 - unixMicros), nil
		}
		return types.Value{}, nil
	})
}

// uuidVersion returns the version of a UUID of the variant of RFC 9562. Others have none.
func uuidVersion(id []byte) (version byte, ok bool) {
	if len(id) != 16 || id[8]&0xc0 != 0x80 {
		return 0, false
	}
	return id[6] >> 4, true
}

// ascendingUUID is uuidv7. Its time goes on by one step where the clock has not.
func ascendingUUID(e *Env, a []types.Value) (types.Value, error) {
	now, last := e.clockTime(), cmp.Or(e.LastUUID, &e.lastUUID)
	*last = max(*last+1, uuidTimeOf(now+unixMicros))
	at := *last
	if len(a) > 0 {
		if types.IntervalOf(a[0]).Infinite {
			return types.Value{}, pgerr.New(pgerr.DatetimeFieldOverflow, "interval out of range for UUID version 7")
		}
		shifted, err := types.TimestamptzAdd(now, types.IntervalOf(a[0]), e.Types.TimeZone)
		if err != nil {
			return types.Value{}, err
		}
		if shifted < -unixMicros || shifted >= uuidMillisEnd*1000-unixMicros {
			return types.Value{}, pgerr.New(pgerr.DatetimeFieldOverflow, "timestamp out of range for UUID version 7").
				WithDetail("UUID version 7 supports timestamps from 1970-01-01 to approximately year 10889.")
		}
		at += uuidTimeOf(shifted - now)
	}
	b := binary.BigEndian.AppendUint64(e.buffer(), uint64(at>>uuidFractionBits<<16|at&(1<<uuidFractionBits-1)))
	return e.uuid(binary.BigEndian.AppendUint64(b, e.randomSource().Uint64()), 7), nil
}
