// Package speed measures in the lab what needs a kernel, and writes docs/performance-data.md
// (make bench-data). Each test replaces its own section of that page.
package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
)

const (
	// name is that of the namespace, and of class, claim and pod where there is one of each.
	name                      = "e2e-speed"
	storageNode, consumerNode = "storage", "consumer-2"
)

type world struct {
	*flow.Flow
	t                 *testing.T
	lab               *lab.Lab
	storage, consumer *guestexec.Client
}

func open(t *testing.T) *world {
	if os.Getenv("DISTORT_MEASURE") == "" {
		t.Skip("`make bench-data` measures")
	}
	l := suite.Open(t)
	return &world{Flow: suite.Flow(t, l, name), t: t, lab: l, storage: suite.Guest(t, l, storageNode), consumer: suite.Guest(t, l, consumerNode)}
}

// publish writes a section of the page, and checks that the test has left nothing.
func (w *world) publish(text string) {
	t := w.t
	t.Log(text)
	root, err := repo.Root()
	suite.Must(t, err)
	suite.Must(t, figures.WriteSection(filepath.Join(root, "docs", "performance-data.md"), text))
	_, err = w.NothingLeft(t.Context())
	suite.Must(t, err)
}

// withVolume calls use while a pod on the consumer has a new volume. The claim names class and pod too.
func (w *world) withVolume(claim flow.Claim, parameters map[string]string, use func()) {
	t, ctx := w.t, w.t.Context()
	claim.Class = claim.Name
	suite.Must(t, w.CreateClass(ctx, flow.Class{Name: claim.Class, Parameters: parameters}))
	suite.Must(t, w.CreateClaim(ctx, claim))
	_, err := w.StartPod(ctx, flow.Pod{Name: claim.Name, Image: prepare.WorkloadImage, Claim: claim.Name, Node: consumerNode, Block: claim.Block})
	suite.Must(t, err)
	use()
	suite.Must(t, w.DeletePod(ctx, claim.Name))
	suite.Must(t, w.DeleteClaim(ctx, claim.Name))
	suite.Must(t, w.DeleteClass(ctx, claim.Class))
}

func (w *world) sh(guest *guestexec.Client, script string, args ...string) string {
	w.t.Helper()
	out, err := guest.Output(w.t.Context(), append([]string{"sh", "-ec", script, "sh"}, args...)...)
	suite.Must(w.t, err)
	return strings.TrimSpace(out)
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func seconds(values []float64) string { return fmt.Sprintf("%.2f s", median(values)) }

func spread(values []float64) string {
	return fmt.Sprintf("%.2f, %.2f", slices.Min(values), slices.Max(values))
}
