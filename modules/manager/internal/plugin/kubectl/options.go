package kubectl

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/kubernetes"
	kubescheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// options are the flags of every command.
type options struct {
	kube            *genericclioptions.ConfigFlags
	driverNamespace string
	network         network.Settings
	timeout         time.Duration
	clock           func() time.Time
}

func (o *options) bind(flags *pflag.FlagSet) {
	o.kube = genericclioptions.NewConfigFlags(true)
	// Nothing is cached, and unlike in kubectl a request always has a timeout.
	o.kube.CacheDir, o.kube.Timeout = nil, nil
	o.kube.AddFlags(flags)
	flags.StringVar(&o.driverNamespace, "driver-namespace", v1alpha1.DefaultNamespace, "namespace that DISTORT is installed in")
	flags.StringVar(&o.network.TopologyKey, "topology-key", v1alpha1.TopologyKey, "the installation's topology key")
	flags.StringVar((*string)(&o.network.DefaultDomain), "default-network-domain", v1alpha1.DefaultNetworkDomain, "the installation's network domain for nodes without a StorageNode")
	flags.DurationVar(&o.timeout, "request-timeout", 30*time.Second, "how long one request to the API server may take")
}

// session is a connection to the API server.
type session struct {
	gatherer *gather.Gatherer
	client   client.Client
	config   *rest.Config
	// namespace is where names without one are looked for.
	namespace string
}

// connect makes a session. Nothing is asked of the API server yet.
func (o *options) connect() (*session, error) {
	if o.timeout <= 0 {
		return nil, fmt.Errorf("--request-timeout %s: must be above 0", o.timeout)
	}
	if len(validation.IsQualifiedName(o.network.TopologyKey)) > 0 {
		return nil, fmt.Errorf("--topology-key %q: must be a label key, such as %s", o.network.TopologyKey, v1alpha1.TopologyKey)
	}
	if domain := string(o.network.DefaultDomain); domain == "" || len(validation.IsValidLabelValue(domain)) > 0 {
		return nil, fmt.Errorf("--default-network-domain %q: must be a label value and not empty", domain)
	}
	config, err := o.kube.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("find the API server: %w", err)
	}
	config.Timeout, config.QPS, config.Burst = o.timeout, 100, 200
	config.WarningHandler = rest.NoWarnings{}
	namespace, _, err := o.kube.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return nil, fmt.Errorf("find the namespace: %w", err)
	}
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{kubescheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("create the scheme: %w", err)
		}
	}
	api, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return &session{
		gatherer:  &gather.Gatherer{Reader: api, Namespace: o.driverNamespace, Now: o.clock, Network: o.network},
		client:    api,
		config:    config,
		namespace: namespace,
	}, nil
}

func (s *session) clientset() (kubernetes.Interface, error) {
	set, err := kubernetes.NewForConfig(s.config)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return set, nil
}

// outputFlag adds -o, whose values are text and json.
func outputFlag(command *cobra.Command, more ...string) *format {
	f := &format{value: "text", known: append([]string{"text", "json"}, more...)}
	command.Flags().VarP(f, "output", "o", strings.Join(f.known, " or "))
	return f
}

// format is how a command writes.
type format struct {
	value string
	known []string
}

// String implements pflag.Value.
func (f *format) String() string { return f.value }

// Type implements pflag.Value.
func (f *format) Type() string { return "format" }

// Set implements pflag.Value.
func (f *format) Set(value string) error {
	if !slices.Contains(f.known, value) {
		return fmt.Errorf("must be %s", strings.Join(f.known, " or "))
	}
	f.value = value
	return nil
}

func (f *format) json() bool { return f.value == "json" }
