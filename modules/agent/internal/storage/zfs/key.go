package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Key reads the key of an encrypted volume. It is called only when ZFS needs the key,
// which reaches it on standard input and is kept nowhere.
type Key func(ctx context.Context) ([]byte, error)

func (k Key) read(ctx context.Context) ([]byte, error) {
	if k == nil {
		return nil, fmt.Errorf("%w: the volume names no Secret", ErrKeyMissing)
	}
	key, err := k(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKeyMissing, err)
	}
	return key, nil
}

// Unlock makes sure that the volume can be read: ZFS forgets its keys when the node
// starts. Errors: ErrKeyMissing, ErrKeyRefused.
func (m *Manager) Unlock(ctx context.Context, p Pool, v Volume, key Key) error {
	if !v.Locked {
		return nil
	}
	return m.pools.Do(ctx, p.GUID, func(ctx context.Context) error { return m.unlock(ctx, v, key) })
}

func (m *Manager) unlock(ctx context.Context, v Volume, key Key) error {
	if !v.Locked {
		return nil
	}
	// Clones share a key, and another one of them may have been first.
	if err := m.loadKey(ctx, v, key); !errors.Is(err, ErrExists) {
		return err
	}
	return nil
}

func (m *Manager) loadKey(ctx context.Context, v Volume, key Key, flags ...string) error {
	raw, err := key.read(ctx)
	if err == nil {
		_, err = m.feed(ctx, raw, "zfs", slices.Concat([]string{"load-key"}, flags, []string{"-L", "prompt", "--", v.EncryptionRoot})...)
	}
	if err != nil {
		return fmt.Errorf("open %s: %w", v.Dataset, err)
	}
	return nil
}
