package media_test

import (
	"errors"
	"io"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
)

func TestARefusalSaysWhoseTheDriveIs(t *testing.T) {
	for verdict, want := range map[media.Verdict]struct {
		text string
		is   error
	}{
		media.Foreign:     {`drive "S1": drive is not DISTORT's: found`, storage.ErrForeign},
		media.Distort:     {`drive "S1" is laid out for another backend or volume manager: found`, storage.ErrForeign},
		media.VolumeGroup: {`drive "S1" is laid out for another backend or volume manager: found`, storage.ErrForeign},
		media.Unreadable:  {`drive "S1": EOF`, io.EOF},
	} {
		err := media.Finding{Verdict: verdict, Message: "found", Err: io.EOF}.Refusal("S1")
		if err.Error() != want.text || !errors.Is(err, want.is) {
			t.Errorf("%s: got %q, want %q, which is %q", verdict, err, want.text, want.is)
		}
	}
}
