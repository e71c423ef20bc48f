package view

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

// These keep an answer small, whatever the size of the cluster.
const (
	problemsPerPage = 5
	nodesPerPage    = 6
	volumesPerPage  = 25
)

// Page is what one browser shows.
type Page struct {
	Summary  Summary       `json:"summary"`
	Problems List[Problem] `json:"problems"`
	Nodes    List[Node]    `json:"nodes"`
	Volumes  List[*Volume] `json:"volumes"`
	// Selected is absent unless the query names a volume that exists.
	Selected *Selected `json:"selected,omitempty"`
}

// Selected is a volume with its details.
type Selected struct {
	*Volume
	Details
}

// List is one page of the items that a query selects.
type List[T any] struct {
	Items []T `json:"items"`
	// Offset is how many items the earlier pages have.
	Offset int `json:"offset"`
	Total  int `json:"total"`
	Page   int `json:"page"`
	Pages  int `json:"pages"`
}

// Page answers a query.
func (s *Snapshot) Page(q Query) *Page {
	volumes := filter(s.volumes, q.selectsVolume)
	if q.Sort != "" {
		sortByLoad(volumes, top.Orders[q.Sort])
	}
	page := &Page{
		Summary:  s.summary,
		Problems: paginate(s.problems, q.ProblemPage, problemsPerPage),
		Nodes:    paginate(filter(s.nodes, q.selectsNode), q.NodePage, nodesPerPage),
		Volumes:  paginate(volumes, q.VolumePage, volumesPerPage),
	}
	if i := slices.IndexFunc(s.volumes, func(v *Volume) bool { return v.ID == q.Volume }); i >= 0 {
		page.Selected = &Selected{Volume: s.volumes[i], Details: s.volumes[i].details}
	}
	return page
}

func filter[T any](all []T, selects func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !selects(item) })
}

// sortByLoad puts the highest figure first, and the volumes that were not measured last.
func sortByLoad(volumes []*Volume, figure func(top.Load) float64) {
	of := func(v *Volume) float64 {
		if v.IO == nil {
			return -1
		}
		return figure(*v.IO)
	}
	slices.SortStableFunc(volumes, func(a, b *Volume) int { return cmp.Compare(of(b), of(a)) })
}

// paginate returns the last page in place of a later one, because a list can shrink while a browser shows it.
func paginate[T any](all []T, page, size int) List[T] {
	pages := max((len(all)+size-1)/size, 1)
	page = min(max(page, 1), pages)
	offset := (page - 1) * size
	items := append([]T{}, all[offset:min(offset+size, len(all))]...)
	return List[T]{Items: items, Offset: offset, Total: len(all), Page: page, Pages: pages}
}
