package main

import (
	"errors"
	"net"
	"syscall"

	"github.com/vishvananda/netlink"
	corev1 "k8s.io/api/core/v1"
)

// Name, port and addressing are those of flannel's VXLAN backend. Flannel publishes the hardware
// address in the Node; here it follows from the node's address.
const (
	tunnelName = "flannel.1"
	tunnelPort = 8472
)

func tunnelEnd(host net.IP) net.HardwareAddr { return append([]byte{2, 1}, host.To4()...) }

func tunnelOf(own *corev1.Node) (netlink.Link, error) {
	if link, err := netlink.LinkByName(tunnelName); err == nil {
		return link, nil
	}
	pods, _, err := net.ParseCIDR(own.Spec.PodCIDR)
	host := addressOf(own)
	if err != nil || host == nil {
		return nil, errors.New("this node has no addresses yet")
	}
	link := &netlink.Vxlan{
		LinkAttrs: netlink.LinkAttrs{Name: tunnelName, MTU: 1450, HardwareAddr: tunnelEnd(host)},
		VxlanId:   1, Port: tunnelPort, SrcAddr: host,
	}
	if err := netlink.LinkAdd(link); err != nil {
		return nil, err
	}
	address := &netlink.Addr{IPNet: &net.IPNet{IP: pods, Mask: net.CIDRMask(32, 32)}}
	return link, errors.Join(netlink.AddrAdd(link, address), netlink.LinkSetUp(link))
}

// tunnelTo routes the pods of a host through the tunnel.
func tunnelTo(own *corev1.Node, host net.IP, pods *net.IPNet) error {
	link, err := tunnelOf(own)
	if err != nil {
		return err
	}
	index, end := link.Attrs().Index, tunnelEnd(host)
	return errors.Join(
		netlink.NeighSet(&netlink.Neigh{
			LinkIndex: index, State: netlink.NUD_PERMANENT, IP: pods.IP, HardwareAddr: end,
		}),
		netlink.NeighSet(&netlink.Neigh{
			LinkIndex: index, State: netlink.NUD_PERMANENT, IP: host, HardwareAddr: end,
			Family: syscall.AF_BRIDGE, Flags: netlink.NTF_SELF,
		}),
		netlink.RouteReplace(&netlink.Route{
			LinkIndex: index, Dst: pods, Gw: pods.IP, Flags: int(netlink.FLAG_ONLINK),
		}),
	)
}
