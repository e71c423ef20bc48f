package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
)

// What the health logs of drives say.
var (
	driveWarning     = prometheus.NewDesc("distort_agent_drive_critical_warning", "The bit field Critical Warning of the drive's health log; 0 means none.", []string{"serial"}, nil)
	driveSpare       = prometheus.NewDesc("distort_agent_drive_spare_ratio", "How much of the drive's spare capacity is left.", []string{"serial"}, nil)
	driveUsed        = prometheus.NewDesc("distort_agent_drive_endurance_used_ratio", "How much of its rated endurance the drive has used; it may exceed 1.", []string{"serial"}, nil)
	driveErrors      = prometheus.NewDesc("distort_agent_drive_media_errors_total", "Data integrity errors that the drive could not correct.", []string{"serial"}, nil)
	driveTemperature = prometheus.NewDesc("distort_agent_drive_temperature_celsius", "The drive's composite temperature.", []string{"serial"}, nil)
)

func (s *Source) collectHealth(to chan<- prometheus.Metric) {
	const percent, freezing = 100, 273
	for serial, l := range s.Health.Logs() {
		to <- prometheus.MustNewConstMetric(driveWarning, prometheus.GaugeValue, float64(l.Warnings), serial)
		to <- prometheus.MustNewConstMetric(driveSpare, prometheus.GaugeValue, float64(l.SparePercent)/percent, serial)
		to <- prometheus.MustNewConstMetric(driveUsed, prometheus.GaugeValue, float64(l.UsedPercent)/percent, serial)
		to <- prometheus.MustNewConstMetric(driveErrors, prometheus.CounterValue, float64(l.MediaErrors), serial)
		if l.Kelvin > 0 {
			to <- prometheus.MustNewConstMetric(driveTemperature, prometheus.GaugeValue, float64(l.Kelvin)-freezing, serial)
		}
	}
}
