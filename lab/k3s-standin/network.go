package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/vishvananda/netlink"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	netutils "k8s.io/utils/net"
)

const (
	defaultPodRange     = "10.42.0.0/16"
	defaultServiceRange = "10.43.0.0/16"
)

const cniForm = `{"cniVersion": "1.0.0", "name": "cbr0", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": %q}]]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
`

// Pods leave the cluster under their host's address, as with flannel.
const masqueradeForm = `table ip pods
delete table ip pods
table ip pods {
  chain out {
    type nat hook postrouting priority srcnat
    ip saddr %[1]s ip daddr != %[1]s masquerade
  }
}
`

func (a *agent) cniFolder() string { return a.paths.agent("etc", "cni", "net.d") }

// clusterDNS is the Service address of the cluster's name server.
func clusterDNS(config Config) (string, error) {
	_, services, err := net.ParseCIDR(config.text("service-cidr", defaultServiceRange))
	if err != nil {
		return "", fmt.Errorf("service-cidr: %w", err)
	}
	tenth, err := netutils.GetIndexedIP(services, 10)
	return config.text("cluster-dns", tenth.String()), err
}

// startNetwork gives pods addresses and routes, enforces network policies, and keeps what this node
// does for claims in step with the cluster.
func (a *agent) startNetwork(
	ctx context.Context, client kubernetes.Interface, node *corev1.Node,
) error {
	for _, setting := range []string{"ipv4/ip_forward", "bridge/bridge-nf-call-iptables"} {
		if err := os.WriteFile("/proc/sys/net/"+setting, []byte("1"), 0o644); err != nil {
			logf("warning", "%v", err)
		}
	}
	pods := a.config.text("cluster-cidr", defaultPodRange)
	command := exec.CommandContext(ctx, "nft", "-f", "-")
	command.Stdin = bytes.NewReader(fmt.Appendf(nil, masqueradeForm, pods))
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("nft: %w: %s", err, output)
	}
	file := filepath.Join(a.cniFolder(), "10-pods.conflist")
	if err := writeFile(file, fmt.Appendf(nil, cniForm, node.Spec.PodCIDR), 0o644); err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	view := clusterView{agent: a, client: client, factory: factory}
	follow := view.prepare()
	if !a.config.flag("disable-network-policy") {
		if err := enforcePolicies(ctx, client, factory, a.config, a.name); err != nil {
			return fmt.Errorf("network policies: %w", err)
		}
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	go follow(ctx)
	return nil
}

// enforcePolicies runs the controller that k3s embeds as well.
func enforcePolicies(
	ctx context.Context, client kubernetes.Interface, factory informers.SharedInformerFactory,
	config Config, node string,
) error {
	settings := options.NewKubeRouterConfig()
	settings.ClusterIPCIDRs = []string{config.text("service-cidr", defaultServiceRange)}
	settings.EnableIPv4 = true
	settings.HostnameOverride = node
	tables, sets, err := netpol.NewIPTablesHandlers(settings)
	if err != nil {
		return err
	}
	pods := factory.Core().V1().Pods().Informer()
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	namespaces := factory.Core().V1().Namespaces().Informer()
	controller, err := netpol.NewNetworkPolicyController(
		client, settings, pods, policies, namespaces, &sync.Mutex{}, tables, sets)
	if err != nil {
		return err
	}
	_, err = pods.AddEventHandler(controller.PodEventHandler)
	if err == nil {
		_, err = policies.AddEventHandler(controller.NetworkPolicyEventHandler)
	}
	if err == nil {
		_, err = namespaces.AddEventHandler(controller.NamespaceEventHandler)
	}
	beats := make(chan *healthcheck.ControllerHeartbeat, 10)
	go func() {
		for range beats {
		}
	}()
	go func() {
		factory.WaitForCacheSync(ctx.Done())
		awaitProxyRules(ctx)
		running := &sync.WaitGroup{}
		running.Add(1)
		controller.Run(beats, ctx.Done(), running)
	}()
	return err
}

// awaitProxyRules waits for the first sync of kube-proxy. The policy controller rewrites the whole
// filter table, and so can delete a chain that kube-proxy has just made. kube-proxy then tries again
// only after 30 seconds, and no Service works until then. In another mode it never makes this chain.
func awaitProxyRules(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	for exec.CommandContext(ctx, "iptables", "-t", "nat", "-S", "KUBE-MARK-MASQ").Run() != nil {
		if !tick(ctx, 200*time.Millisecond) {
			return
		}
	}
}

// clusterView is what a node knows of the cluster beyond its own pods.
type clusterView struct {
	agent   *agent
	client  kubernetes.Interface
	factory informers.SharedInformerFactory
}

// prepare registers what the node follows; the returned function acts on it until the end.
func (v clusterView) prepare() func(context.Context) {
	core := v.factory.Core().V1()
	nodes := core.Nodes().Lister()
	volumes := newLocalVolumes(
		v.client, v.factory, filepath.Join(v.agent.paths.data, "storage"), ownDisk{v.agent.name})
	return func(ctx context.Context) {
		for tick(ctx, time.Second) {
			volumes.reconcile(ctx)
			known, err := nodes.List(labels.Everything())
			if err != nil {
				continue
			}
			v.routeTo(known)
		}
	}
}

// routeTo sends packets for other nodes' pods to their hosts: directly in the same network, and
// through a tunnel where a router is between them.
func (v clusterView) routeTo(nodes []*corev1.Node) {
	own := slices.IndexFunc(nodes, func(node *corev1.Node) bool { return node.Name == v.agent.name })
	v.dropFormerRoutes(nodes)
	for _, node := range nodes {
		_, pods, err := net.ParseCIDR(node.Spec.PodCIDR)
		host := addressOf(node)
		if err != nil || node.Name == v.agent.name || host == nil {
			continue
		}
		if ways, _ := netlink.RouteGet(host); own >= 0 && len(ways) > 0 && ways[0].Gw != nil {
			err = tunnelTo(nodes[own], host, pods)
		} else {
			err = netlink.RouteReplace(&netlink.Route{Dst: pods, Gw: host})
		}
		if err != nil {
			logf("warning", "route to the pods of %s: %v", node.Name, err)
		}
	}
}

// dropFormerRoutes removes routes to pods that no other node has. Flannel's routes end with its
// device; these outlive a cluster, and the next one may give the range to this very host.
func (v clusterView) dropFormerRoutes(nodes []*corev1.Node) {
	_, pods, err := net.ParseCIDR(v.agent.config.text("cluster-cidr", defaultPodRange))
	if err != nil {
		return
	}
	routes, _ := netlink.RouteList(nil, netlink.FAMILY_V4)
	for _, route := range routes {
		if route.Gw == nil || route.Dst == nil || !pods.Contains(route.Dst.IP) {
			continue
		}
		if !slices.ContainsFunc(nodes, func(node *corev1.Node) bool {
			return node.Name != v.agent.name && node.Spec.PodCIDR == route.Dst.String()
		}) {
			if err := netlink.RouteDel(&route); err != nil {
				logf("warning", "former route to %s: %v", route.Dst, err)
			}
		}
	}
}

func addressOf(node *corev1.Node) net.IP {
	for _, address := range node.Status.Addresses {
		if address.Type == corev1.NodeInternalIP {
			return net.ParseIP(address.Address)
		}
	}
	return nil
}
