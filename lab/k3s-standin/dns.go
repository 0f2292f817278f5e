package main

import (
	"context"
	"net"
	"net/http"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/dns"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"
	discoverylisters "k8s.io/client-go/listers/discovery/v1"
	"k8s.io/client-go/rest"
)

// names answers `<service>.<namespace>.svc.cluster.local`, and for Services without an address
// `<hostname>.<service>…` too. There is no internet to ask for others.
type names struct {
	services  corelisters.ServiceLister
	endpoints discoverylisters.EndpointSliceLister
}

const clusterZone = ".svc.cluster.local."

// mostAliases ends a loop of ExternalName Services.
const mostAliases = 8

// runDNS stands in for CoreDNS, in its pods.
func runDNS() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	config, err := rest.InClusterConfig()
	if err != nil {
		return err
	}
	// This pod needs no image of its own, and so can start before kube-proxy's first sync. A
	// connection that begins then is never translated, and client-go would wait 30 seconds for it.
	config.Dial = (&net.Dialer{Timeout: 2 * time.Second}).DialContext
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	known := names{
		services:  factory.Core().V1().Services().Lister(),
		endpoints: factory.Discovery().V1().EndpointSlices().Lister(),
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	failed := make(chan error, 3)
	// CoreDNS's port for Prometheus, without any of its metrics.
	go func() {
		failed <- http.ListenAndServe(":9153", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/plain")
		}))
	}()
	for _, network := range []string{"udp", "tcp"} {
		server := &dns.Server{Addr: ":53", Net: network, Handler: known}
		go func() { failed <- server.ListenAndServe() }()
	}
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return nil
	}
}

func (n names) ServeDNS(w dns.ResponseWriter, request *dns.Msg) {
	reply := new(dns.Msg).SetReply(request)
	reply.Authoritative = true
	question := request.Question[0]
	records, found := n.records(question.Name, 0)
	if !found {
		reply.Rcode = dns.RcodeNameError
	}
	if question.Qtype == dns.TypeA {
		reply.Answer = records
	}
	_ = w.WriteMsg(reply)
}

// records are the addresses of a name, after the aliases that lead to them. As with CoreDNS, an
// alias that leads to no address exists, but has no records.
func (n names) records(name string, aliases int) (records []dns.RR, found bool) {
	header := func(kind uint16) dns.RR_Header {
		return dns.RR_Header{Name: name, Rrtype: kind, Class: dns.ClassINET, Ttl: 5}
	}
	addresses, target, found := n.lookUp(strings.ToLower(name))
	if target != "" && aliases < mostAliases {
		if next, _ := n.records(target, aliases+1); len(next) > 0 {
			return append([]dns.RR{&dns.CNAME{Hdr: header(dns.TypeCNAME), Target: target}}, next...), true
		}
	}
	for _, address := range addresses {
		records = append(records, &dns.A{Hdr: header(dns.TypeA), A: net.ParseIP(address)})
	}
	return records, found
}

func (n names) lookUp(name string) (addresses []string, target string, found bool) {
	path, inside := strings.CutSuffix(name, clusterZone)
	parts := strings.Split(path, ".")
	if !inside || len(parts) < 2 || len(parts) > 3 {
		return nil, "", false
	}
	service, namespace := parts[len(parts)-2], parts[len(parts)-1]
	object, err := n.services.Services(namespace).Get(service)
	if err != nil {
		return nil, "", false
	}
	if len(parts) == 2 && object.Spec.Type == corev1.ServiceTypeExternalName {
		return nil, dns.Fqdn(object.Spec.ExternalName), true
	}
	if len(parts) == 2 && object.Spec.ClusterIP != corev1.ClusterIPNone {
		return []string{object.Spec.ClusterIP}, "", true
	}
	slices, err := n.endpoints.EndpointSlices(namespace).List(
		labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: service}))
	if err != nil {
		return nil, "", false
	}
	for _, slice := range slices {
		for _, endpoint := range slice.Endpoints {
			ready := endpoint.Conditions.Ready == nil || *endpoint.Conditions.Ready ||
				object.Spec.PublishNotReadyAddresses
			named := len(parts) == 2 || endpoint.Hostname != nil && *endpoint.Hostname == parts[0]
			if ready && named {
				addresses = append(addresses, endpoint.Addresses...)
			}
		}
	}
	return addresses, "", len(parts) == 2 || len(addresses) > 0
}
