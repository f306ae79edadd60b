package node

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"polyreme/raftlog/atrest"
)

// Encryption says where the master keys of a data directory come from. The zero value is for a plain directory.
//
// A file or a command gives one key in each line. The first is the one in force. The others are former ones, which only
// serve to read the data key until the first one protects it.
type Encryption struct {
	KeyFile    string
	KeyCommand string // for /bin/sh
	// Interrupt, if set, is asked between the steps that change the directory, and ends the work with its error:
	// simulations crash there.
	Interrupt func(step string) error
}

const (
	keyCommandLimit = 30 * time.Second
	keyTextBytesMax = 64 << 10
)

// NewMasterKey returns a line for a file of master keys.
func NewMasterKey() string {
	secret := atrest.NewSecret()
	return base64.StdEncoding.EncodeToString(secret[:])
}

func (e Encryption) wanted() bool { return e.KeyFile != "" || e.KeyCommand != "" }

// source names where the keys come from. The text of a command may have a secret, so it is left out.
func (e Encryption) source() string {
	if e.KeyFile != "" {
		return e.KeyFile
	}
	return "the output of --encryption-key-command"
}

// masterKeys returns at least one key for a data directory. No error shows any of the text that was read.
func (e Encryption) masterKeys(dir string) (keys []*atrest.Key, err error) {
	var text []byte
	switch {
	case e.KeyFile != "" && e.KeyCommand != "":
		return nil, errors.New("give only one of --encryption-key-file and --encryption-key-command")
	case e.KeyFile != "" && isWithin(e.KeyFile, dir):
		return nil, fmt.Errorf("the key file %s is within the data directory, where it protects nothing: move it to another disk", e.KeyFile)
	case e.KeyFile != "":
		text, err = readKeyFile(e.KeyFile)
	default:
		text, err = runKeyCommand(e.KeyCommand)
	}
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(text), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		secret, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(secret) != len(atrest.Secret{}) {
			return nil, fmt.Errorf("line %d of %s is not 32 bytes in base64: polyreme encryption keygen prints a key", i+1, e.source())
		}
		keys = append(keys, atrest.NewKey(atrest.Secret(secret)))
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("%s has no key: polyreme encryption keygen prints one", e.source())
	}
	return keys, nil
}

func isWithin(path, dir string) bool {
	path, err := filepath.Abs(path)
	dir, err2 := filepath.Abs(dir)
	return errors.Join(err, err2) == nil && strings.HasPrefix(path, dir+string(filepath.Separator))
}

func readKeyFile(path string) (text []byte, err error) {
	file, err := os.Open(path)
	if err == nil {
		defer file.Close()
		text, err = io.ReadAll(io.LimitReader(file, keyTextBytesMax))
	}
	if err != nil {
		return nil, fmt.Errorf("read --encryption-key-file: %w", err)
	}
	return text, nil
}

func runKeyCommand(command string) ([]byte, error) {
	ctx, done := context.WithTimeout(context.Background(), keyCommandLimit)
	defer done()
	var printed, complained boundedText
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", command)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &printed, &complained, time.Second
	err := cmd.Run()
	if ctx.Err() != nil {
		return nil, fmt.Errorf("--encryption-key-command has not ended within %v", keyCommandLimit)
	} else if err != nil {
		complaint := bytes.TrimSpace(complained)
		return nil, fmt.Errorf("--encryption-key-command has failed (%w): %.300q", err, complaint[bytes.LastIndexByte(complaint, '\n')+1:])
	}
	return printed, nil
}

// boundedText takes the output of a command, and refuses more than keyTextBytesMax.
type boundedText []byte

func (t *boundedText) Write(p []byte) (int, error) {
	if len(*t)+len(p) > keyTextBytesMax {
		return 0, errors.New("it prints too much")
	}
	*t = append(*t, p...)
	return len(p), nil
}
