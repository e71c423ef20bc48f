package app

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/features"
	"github.com/distort-io/distort/modules/csi/internal/node"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/formatrecord"
	"github.com/distort-io/distort/modules/csi/internal/node/fsgroup"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/limits"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/kube"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/monitor"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

// nodeReadTimeout bounds the only read at the start.
const nodeReadTimeout = time.Minute

// newNodeClient makes the client of the Node service. It has no cache: a node
// reads its own attachment when it stages one or its storage is away, and its own Node at the start and
// at the end.
func newNodeClient(config *rest.Config) (client.Client, error) {
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	if err := corev1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("scheme: %w", err)
	}
	c, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	return c, nil
}

// newNode creates the Node service, starts its monitor, and returns its stacks.
func (p *parts) newNode(ctx context.Context, o Options, config *rest.Config, c client.Client, host Host, log logr.Logger) (*stack.Host, error) {
	domain, err := networkDomain(ctx, o, c)
	if err != nil {
		return nil, err
	}
	fsGroup, err := fsgroup.ParsePolicy(o.FSGroup)
	if err != nil {
		return nil, err
	}
	rebuildRate, err := o.rebuildRate()
	if err != nil {
		return nil, err
	}
	relayPort, err := o.relayPort()
	if err != nil {
		return nil, err
	}
	keys, public := link.Keys{Exchange: attachment.Keys{Client: c}, Keyring: host.Keyring}, ""
	key, err := nodekey.Open(filepath.Join(o.pluginDir(), "node.key"))
	if err != nil {
		return nil, err
	}
	if host.CanAuthenticate() {
		keys.Own, public = key, key.Public()
	} else {
		keys.ForNFS = key
		log.Info("this node does not authenticate: nvme-fabrics is not loaded, or lacks CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7)")
	}
	mapper, can := host.Prepare(ctx), moduleFeatures(ctx, host)
	guards := guard.Unnecessary
	if mapper {
		guards = prepareGuards(ctx, o, host, log)
	}
	if guards == guard.Unavailable {
		can = append(can, v1alpha1.FeatureNoAlignmentGuard)
	}
	var mirrors mirror.Options
	var relays *relay.Server
	var objects *kube.Client
	alarm := monitor.NewAlarm()
	if mapper && host.Disks != nil && host.HasModule(ctx, devmapper.MirrorModule) {
		objects, err = kube.NewClient(config, c.Scheme(), o.Namespace, o.NodeID)
		if err != nil {
			return nil, err
		}
		if err := objects.Watch(logr.NewContext(ctx, log), alarm.Ring); err != nil {
			return nil, err
		}
		store := record.Store{Dir: filepath.Join(o.pluginDir(), "mirrors")}
		if o.RunDir != "" {
			store.Fallback = filepath.Join(o.RunDir, "distort", "mirrors")
		}
		mirrors = mirror.Options{Store: store, Objects: objects, Disks: host.Disks, Rate: rebuildRate, Changed: alarm.Ring, Tracer: p.tracer}
		can = append(can, v1alpha1.FeatureMirror, v1alpha1.FeatureMigration)
		if host.Target != nil {
			relays = &relay.Server{Objects: objects, Target: host.Target, Port: relayPort}
			can = append(can, v1alpha1.FeatureRelay)
		}
	}
	if host.Quiesce != nil {
		can = append(can, v1alpha1.FeatureQuiesce, v1alpha1.FeatureSharedVolumes)
	}
	p.announcer = features.NewAnnouncer(c, o.NodeID, public, can...)
	p.group.Go(func() error {
		p.announcer.Run(logr.NewContext(ctx, log))
		return nil
	})
	stacks, err := stack.NewHost(stack.Options{
		NodeID: o.NodeID, Initiator: host.Initiator, Mapper: host.Mapper, Crypt: host.Crypt, Filesystems: host.Filesystems, Loops: host.Loops,
		Records: host.Records, NetworkMounts: host.NetworkMounts, NFSStatistics: host.NFSStatistics, NFSMounts: host.NFSMounts, Keys: keys, Queue: mapper && o.QueueIO, Mirrors: mirrors, Relays: relays, Log: log,
		Quiesce: host.Quiesce, StableWrites: host.StableWrites, Tuner: host.Tuner, Guards: guards, Arrays: host.Arrays,
		Attachments: attachment.Client{Client: c, Namespace: o.Namespace, NodeID: o.NodeID}, Recorder: formatrecord.New(o.NodeID, c),
	})
	if err != nil {
		return nil, err
	}
	if host.Limits != nil {
		p.limits = &limits.Keeper{Stacks: stacks, Kernel: host.Limits, Answers: attachment.Client{Client: c}, Log: log}
	}
	if p.limits != nil && relays != nil {
		if err := objects.ObserveSeconded(func(all map[handle.Handle]*v1alpha1.VolumeMirror) { p.limits.ObserveSeconded(ctx, all) }); err != nil {
			return nil, err
		}
	}
	server, err := node.New(node.Options{
		Host: stacks, Limits: p.limits, Topology: map[string]string{o.TopologyKey: domain}, MaxVolumes: o.MaxVolumes, FSGroup: fsGroup, Registering: p.announcer.Announce,
	})
	if err != nil {
		return nil, err
	}
	p.node = server
	metrics.Paths(server.PathStates)
	metrics.Volumes.SetSource(func() []metrics.IO { return p.limits.Annotate(stacks.Statistics()) })
	watch := func(events func(context.Context, func()) error) {
		if err := events(ctx, alarm.Ring); err != nil {
			log.Error(err, "some faults of volumes are noticed only after seconds")
		}
	}
	if mapper {
		go watch(host.Mapper.Watch)
	}
	if host.WatchConnections != nil {
		go watch(host.WatchConnections)
	}
	p.group.Go(func() error {
		monitor.Run(ctx, stacks, alarm, log)
		return nil
	})
	return stacks, nil
}

// networkDomain fails closed: a node of unknown place would be offered volumes
// that it cannot reach.
func networkDomain(ctx context.Context, o Options, c client.Reader) (string, error) {
	if o.NetworkDomain != "" {
		return o.NetworkDomain, nil
	}
	ctx, cancel := context.WithTimeout(ctx, nodeReadTimeout)
	defer cancel()
	n := metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Node"}}
	if err := c.Get(ctx, types.NamespacedName{Name: o.NodeID}, &n); err != nil {
		return "", fmt.Errorf("read label %s of Node %s: %w", o.TopologyKey, o.NodeID, err)
	}
	domain, labelled := n.Labels[o.TopologyKey]
	if !labelled {
		return "", fmt.Errorf("network domain is unknown: Node %s has no label %s and --network-domain is not given", o.NodeID, o.TopologyKey)
	}
	if err := request.ValidateDomain(domain); err != nil {
		return "", fmt.Errorf("label %s of Node %s: %w", o.TopologyKey, o.NodeID, err)
	}
	return domain, nil
}
