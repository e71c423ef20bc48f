package dashboard

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// etcdPut is an operation of a transaction in etcd's JSON API.
type etcdPut struct {
	Put struct {
		Key   []byte `json:"key"`
		Value []byte `json:"value"`
	} `json:"requestPut"`
}

// store writes objects straight into etcd, with their UIDs and their status. The API server would need
// two requests for each, and many minutes for 10,000 volumes.
func (c *cluster) store(objects ...client.Object) {
	c.t.Helper()
	const maxOperations = 128
	for batch := range slices.Chunk(objects, maxOperations) {
		puts := make([]etcdPut, len(batch))
		for i, object := range batch {
			puts[i] = c.newPut(object)
		}
		body, err := json.Marshal(map[string][]etcdPut{"success": puts})
		must(c.t, err)
		response, err := http.Post(c.etcd+"/v3/kv/txn", "application/json", bytes.NewReader(body))
		must(c.t, err)
		answer, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || response.StatusCode != http.StatusOK {
			c.t.Fatalf("etcd answers %s: %s: %v", response.Status, answer, err)
		}
	}
}

func (c *cluster) newPut(object client.Object) etcdPut {
	kind, err := c.GroupVersionKindFor(object)
	must(c.t, err)
	object.GetObjectKind().SetGroupVersionKind(kind)
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	folder := resource.Resource
	switch {
	case kind.Group == v1alpha1.GroupVersion.Group:
		folder = path.Join(kind.Group, folder)
	case kind.Kind == "Node":
		folder = "minions"
	}
	var put etcdPut
	put.Put.Key = []byte(path.Join("/registry", folder, object.GetNamespace(), object.GetName()))
	put.Put.Value, err = json.Marshal(object)
	must(c.t, err)
	return put
}

// changeStatus writes the status of an object through the API server, as DISTORT's programs do.
func (c *cluster) changeStatus(object client.Object, change func()) {
	c.t.Helper()
	must(c.t, c.Get(c.t.Context(), client.ObjectKeyFromObject(object), object))
	change()
	must(c.t, c.Status().Update(c.t.Context(), object))
}
