// Package listwatch feeds the informers of a node with its own objects.
//
// With client-go's watch in the place of this package and of managedfields, the plugin needs about 30 % more instructions
// for a failover, and the whole node 8 % more. TestReplicatedCostOfAFailover of the lab's suite speed counts them.
package listwatch

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/managedfields"
)

type object[T any] interface {
	*T
	runtime.Object
}

// Mirrors are those that a node holds.
func Mirrors(config *rest.Config, scheme *runtime.Scheme, node string) (*toolscache.ListWatch, error) {
	return selected[v1alpha1.VolumeMirror](config, scheme, "", "volumemirrors", fields.Set{"status.holder.nodeID": node})
}

// MirrorsOfSecondNode are those that a node reaches through their holder.
func MirrorsOfSecondNode(config *rest.Config, scheme *runtime.Scheme, node string) (*toolscache.ListWatch, error) {
	return selected[v1alpha1.VolumeMirror](config, scheme, "", "volumemirrors", fields.Set{"status.secondNode.nodeID": node})
}

// Attachments are those of a node's volumes.
func Attachments(config *rest.Config, scheme *runtime.Scheme, namespace, node string) (*toolscache.ListWatch, error) {
	return selected[v1alpha1.NVMeVolumeAttachment](config, scheme, namespace, "nvmevolumeattachments", fields.Set{"spec.nodeID": node})
}

// Clients are the attachments that the server of a shared volume answers.
func Clients(config *rest.Config, scheme *runtime.Scheme, namespace, server string) (*toolscache.ListWatch, error) {
	return selected[v1alpha1.NVMeVolumeAttachment](config, scheme, namespace, "nvmevolumeattachments", fields.Set{"spec.targetNode": server})
}

func selected[T any, P object[T]](config *rest.Config, scheme *runtime.Scheme, namespace, resource string, by fields.Set) (*toolscache.ListWatch, error) {
	config = rest.CopyConfig(config)
	config.Wrap(managedfields.Drop)
	config.APIPath, config.GroupVersion, config.ContentType = "/apis", &v1alpha1.GroupVersion, runtime.ContentTypeJSON
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	api, err := rest.RESTClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("client for %s: %w", resource, err)
	}
	request := func(o metav1.ListOptions) *rest.Request {
		o.FieldSelector = by.AsSelector().String()
		return api.Get().Namespace(namespace).Resource(resource).SpecificallyVersionedParams(&o, metav1.ParameterCodec, metav1.SchemeGroupVersion)
	}
	return &toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			return request(o).Do(ctx).Get()
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.Watch = true
			body, err := request(o).Stream(ctx)
			// The next connection may reach an API server that lives. After an error the informer waits, and lists everything.
			for retries := 5; retries > 0 && ctx.Err() == nil && (utilnet.IsProbableEOF(err) || utilnet.IsTimeout(err)); retries-- {
				body, err = request(o).Stream(ctx)
			}
			if err != nil {
				return nil, err
			}
			reporter := apierrors.NewClientErrorReporter(http.StatusInternalServerError, http.MethodGet, "")
			return watch.NewStreamWatcher(events[T, P]{body, bufio.NewReader(body)}, reporter), nil
		},
	}, nil
}

// events decodes a watch, which has one on each line. The decoder of client-go parses each event several times, and a
// failover causes several for each volume while other volumes wait for the processor.
type events[T any, P object[T]] struct {
	body  io.Closer
	lines *bufio.Reader
}

func (e events[T, P]) Close() { _ = e.body.Close() }

func (e events[T, P]) Decode() (watch.EventType, runtime.Object, error) {
	line, err := e.lines.ReadBytes('\n')
	if err != nil {
		return "", nil, err
	}
	var event struct {
		Type   watch.EventType
		Object T
	}
	err = json.Unmarshal(line, &event)
	if event.Type != watch.Error {
		return event.Type, P(&event.Object), err
	}
	var failure struct{ Object metav1.Status }
	return watch.Error, &failure.Object, json.Unmarshal(line, &failure)
}
