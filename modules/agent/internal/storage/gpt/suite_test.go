package gpt_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

func TestFakeDrive(t *testing.T) {
	gpttest.RunSuite(t, func(t *testing.T) gpttest.Env {
		return gpttest.NewDrive("FAKE0001", 1<<30).Env(t)
	})
}

func TestFakeDriveWith4KBlocks(t *testing.T) {
	gpttest.RunSuite(t, func(t *testing.T) gpttest.Env {
		return gpttest.NewDrive("FAKE0001", 1<<30).With4KBlocks().Env(t)
	})
}
