package figures

import (
	"context"
	"os"
	"path/filepath"
	"strings"
)

// WriteSection is ReplaceSection for a page in a git checkout. It ends the section with a line that gives its Origin.
func WriteSection(path, text string) error {
	origin, err := CurrentOrigin(context.Background(), filepath.Dir(path))
	if err != nil {
		return err
	}
	return ReplaceSection(path, text+"\n"+origin.String()+"\n")
}

// ReplaceSection replaces the section of a Markdown page whose heading is the text's first line, or appends it.
// The text ends with a newline.
func ReplaceSection(path, text string) error {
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
