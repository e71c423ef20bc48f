package surface

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Breaks lists what a user of the released surface would miss in the current one.
func Breaks(released, current Surface) []string {
	var breaks []string
	for _, name := range slices.Sorted(maps.Keys(released)) {
		say := func(format string, args ...any) { breaks = append(breaks, name+": "+fmt.Sprintf(format, args...)) }
		was := released[name]
		is, there := current[name]
		if !there {
			say("removed or renamed")
			continue
		}
		if narrowed(was.Types, is.Types) {
			say("type changed from %s to %s", oneOf(was.Types), oneOf(is.Types))
		}
		if narrowed(was.Values, is.Values) {
			say("accepted %s, and now only %s", oneOf(was.Values), oneOf(is.Values))
		}
		for _, property := range missing(was.Has, is.Has) {
			say("lost its %s", property)
		}
		for _, field := range missing(is.Requires, was.Requires) {
			say("now requires %s", field)
		}
	}
	return breaks
}

// narrowed compares two lists of what is allowed, of which an empty one allows everything.
func narrowed(was, is []string) bool {
	return len(is) > 0 && (len(was) == 0 || len(missing(was, is)) > 0)
}

// missing lists what is wanted and not in have.
func missing(want, have []string) []string {
	return slices.DeleteFunc(slices.Clone(want), func(s string) bool { return slices.Contains(have, s) })
}

func oneOf(allowed []string) string {
	if len(allowed) == 0 {
		return "anything"
	}
	return strings.Join(allowed, " or ")
}
