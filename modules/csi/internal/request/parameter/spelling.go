package parameter

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Type says which spellings of a value mean the same.
type Type string

// The types. All but Arguments ignore blanks around the value.
const (
	// Enum is one of the parameter's values.
	Enum Type = "enum"
	// Word is any text, in lower case; the parameter's values are synonyms.
	Word    Type = "word"
	Boolean Type = "boolean"
	Integer Type = "integer"
	// Seconds is a whole number, or a duration such as 10m.
	Seconds Type = "seconds"
	// Size is in bytes; k, Ki and KB all mean 1024, as they do to ZFS.
	Size Type = "size"
	// Text keeps its letter case.
	Text Type = "text"
	// Arguments keep their spaces, because they are part of a request's fingerprint.
	Arguments Type = "arguments"
)

var (
	booleans   = [][]string{{"true", "yes", "y", "on", "1", "enabled", "enable"}, {"false", "no", "n", "off", "0", "disabled", "disable"}}
	size       = regexp.MustCompile(`^([0-9]{1,9}) *(?:([kmg])i?)?b?$`)
	separators = strings.NewReplacer("-", "", "_", "", " ", "")
	lineBreaks = strings.NewReplacer("\n", " ", "\r", " ", "\t", " ")
)

// Canonical returns the one spelling of a value. Its error is the rule that the value breaks.
func (p Parameter) Canonical(value string) (string, error) {
	word := strings.ToLower(strings.TrimSpace(value))
	switch p.Type {
	case Arguments:
		return lineBreaks.Replace(value), nil
	case Text:
		return strings.TrimSpace(value), nil
	case Word:
		if canonical, err := oneOf(p.Values, word); err == nil {
			return canonical, nil
		}
		return word, nil
	case Enum:
		return oneOf(p.Values, word)
	case Boolean:
		return oneOf(booleans, word)
	case Integer:
		return integer(word, "want a whole number")
	case Seconds:
		if d, err := time.ParseDuration(word); err == nil && d%time.Second == 0 {
			return strconv.FormatInt(int64(d/time.Second), 10), nil
		}
		return integer(word, "want a whole number of seconds, such as 30 or 10m")
	case Size:
		return bytes(word)
	}
	return "", errors.New("has no known type")
}

func oneOf(groups [][]string, word string) (string, error) {
	var names []string
	for _, g := range groups {
		// A minus sign is no separator: -1 is not 1.
		if !strings.HasPrefix(word, "-") && among(g, word) {
			return g[0], nil
		}
		names = append(names, g[0])
	}
	return "", errors.New("want " + Either(names))
}

func integer(word, rule string) (string, error) {
	n, err := strconv.ParseInt(word, 10, 64)
	if err != nil {
		return "", errors.New(rule)
	}
	return strconv.FormatInt(n, 10), nil
}

func bytes(word string) (string, error) {
	m := size.FindStringSubmatch(word)
	if m == nil {
		return "", errors.New("want a size such as 16384 or 16k")
	}
	n, err := strconv.ParseInt(m[1], 10, 64)
	if m[2] != "" {
		n <<= 10 * (1 + strings.Index("kmg", m[2]))
	}
	return strconv.FormatInt(n, 10), err
}

// same compares names without regard to letter case, blanks, hyphens and underscores.
func same(a, b string) bool {
	fold := func(s string) string { return separators.Replace(strings.ToLower(strings.TrimSpace(s))) }
	return fold(a) == fold(b)
}

func among(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return same(n, name) })
}

// Either lists alternatives for a message: "a", "b" or "c".
func Either(words []string) string {
	var b strings.Builder
	for i, w := range words {
		switch i {
		case 0:
		case len(words) - 1:
			b.WriteString(" or ")
		default:
			b.WriteString(", ")
		}
		b.WriteString(strconv.Quote(w))
	}
	return b.String()
}
