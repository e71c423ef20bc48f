// Package top reads the I/O statistics of the node plugins, and turns two samples into rates.
package top

import (
	"fmt"
	"io"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Sample is what one node had counted at one time.
type Sample struct {
	Time    time.Time
	devices map[device]*counters
}

// device is a volume, or one of its replicas.
type device struct{ volume, replica string }

type counters struct {
	read, write, discard         transfers
	inFlight, blocked, writeback float64
}

type transfers struct{ operations, bytes, seconds, maxOperations, maxBytes float64 }

// Parse reads a plugin's metrics in the text format of Prometheus.
func Parse(text io.Reader, now time.Time) (Sample, error) {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(text)
	if err != nil {
		return Sample{}, fmt.Errorf("parse the statistics: %w", err)
	}
	s := Sample{Time: now, devices: map[device]*counters{}}
	for name, family := range families {
		for _, prefix := range []string{"distort_csi_volume_", "distort_csi_replica_"} {
			if quantity, found := strings.CutPrefix(name, prefix); found {
				for _, m := range family.GetMetric() {
					s.add(quantity, m)
				}
			}
		}
	}
	return s, nil
}

func (s Sample) add(quantity string, m *dto.Metric) {
	labels := map[string]string{}
	for _, label := range m.GetLabel() {
		labels[label.GetName()] = label.GetValue()
	}
	d := device{labels["volume"], labels["replica"]}
	if s.devices[d] == nil {
		s.devices[d] = &counters{}
	}
	c := s.devices[d]
	t := map[string]*transfers{"read": &c.read, "write": &c.write, "discard": &c.discard}[labels["operation"]]
	switch {
	case quantity == "requests_in_flight":
		c.inFlight = m.GetGauge().GetValue()
	case quantity == "blocked":
		c.blocked = m.GetGauge().GetValue()
	case quantity == "writeback_bytes":
		c.writeback = m.GetGauge().GetValue()
	case t == nil:
	case quantity == "operations_total":
		t.operations = m.GetCounter().GetValue()
	case quantity == "limit_operations_per_second":
		t.maxOperations = m.GetGauge().GetValue()
	case quantity == "limit_bytes_per_second":
		t.maxBytes = m.GetGauge().GetValue()
	case quantity == "bytes_total":
		t.bytes = m.GetCounter().GetValue()
	case quantity == "latency_seconds_total":
		t.seconds = m.GetCounter().GetValue()
	}
}
