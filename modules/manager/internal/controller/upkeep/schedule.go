package upkeep

import (
	"errors"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // the image has none

	"github.com/robfig/cron/v3"
)

// Schedule says when a task is due. The zero value is never.
type Schedule struct{ times cron.Schedule }

// ParseSchedule reads one in the syntax of a CronJob, with an optional CRON_TZ= before it. An empty text is never.
func ParseSchedule(text string) (Schedule, error) {
	spec := strings.Join(strings.Fields(text), " ")
	switch zoned := strings.HasPrefix(strings.TrimPrefix(spec, "CRON_"), "TZ="); {
	case spec == "":
		return Schedule{}, nil
	case !zoned:
		spec = "CRON_TZ=UTC " + spec
	case !strings.Contains(spec, " "):
		spec += " " // the parser panics otherwise
	}
	times, err := cron.ParseStandard(spec)
	if err == nil && times.Next(time.Now()).IsZero() {
		err = errors.New("that day never comes")
	}
	if err != nil {
		return Schedule{}, fmt.Errorf("%q: must be a schedule such as \"0 2 * * 0\" or \"@weekly\": %w", text, err)
	}
	return Schedule{times}, nil
}

// Never reports whether it is the zero value.
func (s Schedule) Never() bool { return s.times == nil }
