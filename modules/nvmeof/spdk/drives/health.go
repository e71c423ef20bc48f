package drives

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
)

// HealthLog returns the 512 bytes of the SMART / Health Information log of the attached drive with this name.
func (d *Drives) HealthLog(ctx context.Context, name string) ([]byte, error) {
	const getLogPage, page, size, allNamespaces = 0x02, 0x02, 512, 0xffffffff
	answer, err := wire.Send(ctx, d.client, name, wire.Command{Opcode: getLogPage, NSID: allNamespaces, CDW10: (size/4-1)<<16 | page, DataBytes: size})
	if err == nil && (answer.Status != 0 || len(answer.Data) != size) {
		err = fmt.Errorf("status %#x and %d bytes", answer.Status, len(answer.Data))
	}
	if err != nil {
		return nil, fmt.Errorf("read the health log of drive %s: %w", name, err)
	}
	return answer.Data, nil
}
