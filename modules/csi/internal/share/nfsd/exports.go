package nfsd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/share"
)

// exports has a bind mount of the files for each export, below the root that clients begin at.
type exports struct {
	root, files string

	// mutex keeps an answer from reaching the kernel after the change that outdates it.
	mutex sync.Mutex
	all   []share.Export
	// stale is true while the kernel may have an answer that no longer holds.
	stale bool
}

// openExports answers the kernel's questions until ctx ends.
func openExports(ctx context.Context, root, files string, log logr.Logger) (*exports, error) {
	if err := mountNew("tmpfs", root, "mode=711"); err != nil {
		return nil, err
	}
	e := &exports{root: root, files: files}
	for name, answer := range map[string]answerer{addressCache: answerAddress, handleCache: answerHandle, exportCache: answerExport} {
		channel, err := os.OpenFile(filepath.Join(cachesDir, name, "channel"), os.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = channel.Close() })
		go e.serve(ctx, channel, answer, log.WithValues("cache", name))
	}
	return e, nil
}

func (e *exports) set(wanted []share.Export) error {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	before := slices.Clone(e.all)
	var failures error
	for _, export := range before {
		if !slices.Contains(wanted, export) {
			failures = errors.Join(failures, e.remove(export))
		}
	}
	for _, export := range wanted {
		if !slices.Contains(before, export) {
			failures = errors.Join(failures, e.add(export))
		}
	}
	if !slices.Equal(before, e.all) {
		e.stale = true
	}
	if e.stale {
		failures = errors.Join(failures, e.flush())
	}
	if failures != nil {
		return errors.New(share.WithoutKey(failures.Error()))
	}
	return nil
}

func (e *exports) add(export share.Export) error {
	if err := bind(e.files, e.root+export.Path); err != nil {
		return err
	}
	e.all = append(e.all, export)
	return nil
}

func (e *exports) remove(export share.Export) error {
	e.all = slices.DeleteFunc(e.all, func(other share.Export) bool { return other == export })
	if err := unix.Unmount(e.root+export.Path, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmount an export: %w", err)
	}
	return os.Remove(e.root + export.Path)
}

// flush makes the kernel forget all answers about exports.
func (e *exports) flush() error {
	for _, name := range []string{handleCache, exportCache} {
		if err := writeControl(filepath.Join(cachesDir, name, "flush"), "1"); err != nil {
			return err
		}
	}
	e.stale = false
	return nil
}

// serve answers the questions of one cache. A read returns one question, or nothing.
func (e *exports) serve(ctx context.Context, channel *os.File, answer answerer, log logr.Logger) {
	raw, err := channel.SyscallConn()
	buffer := make([]byte, 2*unix.PathMax)
	for err == nil {
		var length int
		var failure error
		err = raw.Read(func(fd uintptr) bool {
			length, failure = unix.Read(int(fd), buffer)
			return length != 0
		})
		if err != nil {
			break
		}
		if failure == nil {
			failure = e.reply(channel, string(buffer[:length]), answer)
		}
		if failure != nil {
			log.Error(failure, "a client waits for an answer")
			select {
			case <-ctx.Done():
			case <-time.After(pollInterval):
			}
		}
	}
	if ctx.Err() == nil {
		log.Error(err, "the kernel gets no more answers")
	}
}

func (e *exports) reply(channel *os.File, question string, answer answerer) error {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	line, err := answer(question, table{e.root, e.all})
	if err == nil {
		_, err = channel.WriteString(line + "\n")
	}
	return err
}
