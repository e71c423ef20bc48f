package inventory_test

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// slowHost counts questions, each of which takes a second of the test's clock.
type slowHost struct {
	interfaces
	asked atomic.Int64
}

func (s *slowHost) ask() {
	s.asked.Add(1)
	<-time.After(time.Second)
}

func (s *slowHost) OfInterface(name string) ([]netip.Addr, bool, error) {
	s.ask()
	return s.interfaces.OfInterface(name)
}

func TestCallsThatWaitTogetherShareAScan(t *testing.T) {
	roots := unpack(t, blockHost)
	synctest.Test(t, func(t *testing.T) {
		host := &slowHost{interfaces: interfaces{"eth0": {"10.0.0.1"}}}
		r := newReader(t, roots, naming("/dev/loop0"), func(c *inventory.Config) {
			number := c.DeviceNumber
			c.Addresses, c.TCPInterface = host, "eth0"
			c.DeviceNumber = func(path string) (inventory.DevNum, error) {
				host.ask()
				return number(path)
			}
		})
		for name, scan := range map[string]func() int{
			"drives":  func() int { return len(r.Scan(t.Context()).Drives) },
			"portals": func() int { return len(r.Portals(t.Context()).Portals) },
		} {
			scan()
			once := host.asked.Swap(0)
			var all sync.WaitGroup
			for range 30 {
				all.Go(func() {
					if got := scan(); got != 1 {
						t.Errorf("%d %s, want 1", got, name)
					}
				})
				synctest.Wait()
			}
			all.Wait()
			// Those that come during the first scan must not get its result.
			if got := host.asked.Swap(0) / once; got != 2 {
				t.Errorf("30 calls made %d scans of the %s, want 2", got, name)
			}
		}
	})
}
