package mirror

import "testing"

// The monitor may look at a volume between Close and Down, and then finds its device ended.
func TestAVolumeThatWasClosedInOrderReportsNoFailure(t *testing.T) {
	for _, closed := range []bool{false, true} {
		m := newModel(t, 2, 1, noSabotage)
		if m.plugin(); closed {
			if err := m.mirrors.Close(t.Context(), volumeHandle); err != nil {
				t.Fatal(err)
			}
		}
		err := m.mirrors.ReportFailure(t.Context(), volumeHandle, m.object.Status.Holder.ID, "it was disconnected")
		if got := m.object.Status.LastStageFailure; err != nil || (got == nil) != closed {
			t.Errorf("closed is %t, and the failure is %+v, %v", closed, got, err)
		}
	}
}
