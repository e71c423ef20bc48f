// Package health reads and judges the SMART / Health Information log of NVMe drives.
package health

import (
	"encoding/binary"
	"fmt"
	"os"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/host/nvmeadmin"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// LogBytes is the size of the log.
const LogBytes = 512

// Log is what DISTORT uses of it.
type Log struct {
	// Warnings is the bit field Critical Warning.
	Warnings uint8
	Kelvin   uint16
	// SparePercent is how much of the spare capacity is left. UsedPercent is of the rated endurance, and may exceed 100.
	SparePercent, UsedPercent uint8
	MediaErrors               uint64
}

// Parse reads a log, with the offsets of the NVMe base specification.
func Parse(page []byte) (Log, error) {
	if len(page) != LogBytes {
		return Log{}, fmt.Errorf("the health log has %d bytes, and must have %d", len(page), LogBytes)
	}
	return Log{
		Warnings: page[0], Kelvin: binary.LittleEndian.Uint16(page[1:]), SparePercent: page[3], UsedPercent: page[5],
		MediaErrors: binary.LittleEndian.Uint64(page[160:]),
	}, nil
}

// warnings are by their bit. The further ones do not concern namespaces.
var warnings = []string{
	"its spare capacity is below the threshold", "it is too hot or too cold", "its reliability is degraded",
	"it has become read-only", "its protection against a power loss has failed",
}

const temperatureWarning = 1 << 1

// Condition is v1alpha1.ConditionHealthy. It has no figure that changes often; those are metrics.
func (l Log) Condition() metav1.Condition {
	var found []string
	for bit, text := range warnings {
		if l.Warnings&(1<<bit) != 0 {
			found = append(found, text)
		}
	}
	c := metav1.Condition{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionFalse, Message: "the drive warns: " + strings.Join(found, "; ")}
	switch {
	case len(found) == 1 && l.Warnings&temperatureWarning != 0:
		c.Reason = v1alpha1.ReasonDriveTemperature
	case len(found) > 0:
		c.Reason = v1alpha1.ReasonDriveFailing
	case l.UsedPercent >= 100 || l.MediaErrors > 0:
		c.Status, c.Reason = metav1.ConditionTrue, v1alpha1.ReasonDriveWorn
		c.Message = fmt.Sprintf("the drive has used %d%% of its rated endurance, and has had %d media errors", l.UsedPercent, l.MediaErrors)
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonNoWarning, "the drive has no critical warning"
	}
	return c
}

// ReadDevice reads the log of the drive with this device node.
func ReadDevice(path string) ([]byte, error) {
	const getLogPage, page, allNamespaces = 0x02, 0x02, 0xffffffff
	drive, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer drive.Close()
	data := make([]byte, LogBytes)
	_, err = nvmeadmin.Send(drive, nvmeadmin.Command{Opcode: getLogPage, NSID: allNamespaces, CDW10: (LogBytes/4-1)<<16 | page, Data: data})
	return data, err
}
