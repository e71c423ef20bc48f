package store

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// maxPage bounds the entries of a page whose caller sets no limit. At a few hundred
// bytes each, they stay well below the 4 MiB of a gRPC message.
const maxPage = 4000

// PositionOf returns the place of an object in a list, which has the oldest object first.
func PositionOf(o metav1.Object) request.Position {
	return request.Position{Created: o.GetCreationTimestamp().Unix(), Name: o.GetName()}
}

// CutPage sorts the objects in place. It returns those of one page, and the token of the next page if there is one.
func CutPage[T metav1.Object](objects []T, page request.Page) (listed []T, next string) {
	listed = slices.DeleteFunc(objects, func(o T) bool { return PositionOf(o).Compare(page.After) <= 0 })
	slices.SortFunc(listed, func(a, b T) int { return PositionOf(a).Compare(PositionOf(b)) })
	limit := maxPage
	if page.Max > 0 {
		limit = min(limit, page.Max)
	}
	if len(listed) <= limit {
		return listed, ""
	}
	return listed[:limit], PositionOf(listed[limit-1]).String()
}
