package figures

import (
	"os"
	"strings"
)

// WriteSection replaces the section of a Markdown page whose heading is the text's first line, or appends it.
func WriteSection(path, text string) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	heading, _, _ := strings.Cut(text, "\n")
	before, rest, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	if _, after, found := strings.Cut(rest, "\n## "); found {
		text += "\n## " + after
	}
	return os.WriteFile(path, []byte(before+"\n## "+text), 0o644)
}
