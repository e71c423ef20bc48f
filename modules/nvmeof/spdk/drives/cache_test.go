package drives_test

import (
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
	"github.com/distort-io/distort/modules/nvmeof/spdk/drives"
)

func TestAWriteCacheThatStaysOnIsReported(t *testing.T) {
	for name, test := range map[string]struct {
		kind spdkfake.WriteCache
		want error
	}{
		"the cache can be switched off":    {spdkfake.CacheSwitchable, nil},
		"the drive has no cache":           {spdkfake.CacheAbsent, nil},
		"the drive refuses the change":     {spdkfake.CacheFixed, drives.ErrWriteCacheOn},
		"the drive refuses the query, too": {spdkfake.CacheHidden, drives.ErrWriteCacheOn},
	} {
		t.Run(name, func(t *testing.T) {
			fake, client := start(t)
			fake.SetWriteCache(address, test.kind)
			d := drives.New(client)
			if _, err := d.Attach(t.Context(), "nvme_a", address); err != nil {
				t.Fatal(err)
			}
			if err := d.DisableWriteCache(t.Context(), "nvme_a"); !errors.Is(err, test.want) {
				t.Errorf("got %v, want %v", err, test.want)
			}
			if on := fake.WriteCachesOn(); (len(on) > 0) != (test.want != nil) {
				t.Errorf("the caches of %v are on", on)
			}
		})
	}
}
