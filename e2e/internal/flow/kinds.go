package flow

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// DeleteKinds deletes the product's CRDs with all their objects, and waits until they are gone.
func (f *Flow) DeleteKinds(ctx context.Context) error {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinitionList"})
	if err := f.client.List(ctx, list); err != nil {
		return fmt.Errorf("list CRDs: %w", err)
	}
	for _, definition := range list.Items {
		if !strings.HasSuffix(definition.GetName(), "."+v1alpha1.GroupVersion.Group) {
			continue
		}
		if err := f.deleteAndWait(ctx, &definition); err != nil {
			return err
		}
	}
	return nil
}
