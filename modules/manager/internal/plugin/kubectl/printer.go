package kubectl

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// style is an ANSI colour; the zero style is none.
type style string

const (
	good  style = "32"
	bad   style = "31;1"
	busy  style = "33"
	faint style = "2"
	head  style = "1"
)

// cell is a text in a table.
type cell struct {
	text  string
	style style
}

func plain(text string) cell { return cell{text: text} }

// printer writes for people; with colours on a terminal.
type printer struct {
	out    io.Writer
	colour bool
}

func newPrinter(out io.Writer) *printer {
	p := &printer{out: out}
	if file, ok := out.(*os.File); ok && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" {
		info, err := file.Stat()
		p.colour = err == nil && info.Mode()&os.ModeCharDevice != 0
	}
	return p
}

// escape stands for the escape character in colours until they are printed. No text of a cluster can have it.
var escape = rand.Text()

func (p *printer) printf(format string, args ...any) {
	fmt.Fprint(p.out, strings.ReplaceAll(printable(fmt.Sprintf(format, args...), "\n\t"), escape, "\x1b"))
}

// printable writes as Go does the characters that a terminal would obey, but for those in keep. Messages,
// Events and labels of drives are written by others.
func printable(text, keep string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsGraphic(r) || strings.ContainsRune(keep, r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}

func (p *printer) paint(c cell) string {
	if !p.colour || c.style == "" || c.text == "" {
		return c.text
	}
	return escape + "[" + string(c.style) + "m" + c.text + escape + "[0m"
}

// table writes rows with aligned columns, each line after an indent.
func (p *printer) table(indent string, rows [][]cell) {
	var widths []int
	for _, row := range rows {
		for i, c := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			row[i].text = printable(c.text, "")
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i].text))
		}
	}
	for _, row := range rows {
		last := len(row) - 1
		for last >= 0 && row[last].text == "" {
			last--
		}
		var line strings.Builder
		for i := 0; i <= last; i++ {
			line.WriteString(p.paint(row[i]))
			if i < last {
				line.WriteString(strings.Repeat(" ", widths[i]-utf8.RuneCountInString(row[i].text)+2))
			}
		}
		p.printf("%s%s\n", indent, line.String())
	}
}

func (p *printer) json(value any) error {
	encoder := json.NewEncoder(p.out)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// unreadable says what the user has no right to.
func (p *printer) unreadable(all []explain.Unreadable) {
	for _, u := range all {
		p.printf("not readable: %s\n", strings.TrimSpace(u.Kind+" "+u.Name)+": "+u.Error)
	}
}

// barWidth is the length of a bar in cells.
const barWidth = 20

// bar shows a part of a whole, and its share. What is not empty has at least one
// cell, and what is not full leaves one.
func bar(part, whole int64) string {
	if whole <= 0 {
		return ""
	}
	part = min(max(part, 0), whole)
	share := float64(part) / float64(whole)
	cells := int(share*barWidth + 0.5)
	if part > 0 {
		cells = max(cells, 1)
	}
	if part < whole {
		cells = min(cells, barWidth-1)
	}
	return fmt.Sprintf("%s%s %3.0f%%", strings.Repeat("█", cells), strings.Repeat("░", barWidth-cells), share*100)
}
