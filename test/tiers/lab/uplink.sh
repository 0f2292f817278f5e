#!/usr/bin/env bash
# Connects a lab's uplink in new namespaces without a way out, where two small servers play the
# Internet. Prints what the lab's own network and one of its hosts can download.
# Usage: uplink.sh FOLDER_OF_THE_LAB_SCRIPTS ROOT_FILE_SYSTEM RESOLVER
set -euo pipefail
[[ $$ == 1 ]] || exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
readonly public=192.0.2.1 private=10.99.0.53

# With systemd-resolved, as on Ubuntu, this is a link into /run, and must not be left dangling.
resolver_file=$(readlink -m /etc/resolv.conf)
mount -t tmpfs tmpfs /run
[[ $resolver_file != /run/* ]] || install -D /dev/null "$resolver_file"
cp -r "$1" /run/hosts
# The cgroups are those of the machine, and a network needs none.
printf '#!/bin/sh\n' >/run/hosts/cgroups.sh
echo "nameserver $3" >/run/resolv.conf
mount --bind /run/resolv.conf /etc/resolv.conf
ip link set lo up
for address in $public 192.0.2.53 $private; do ip address add "$address/32" dev lo; done

# The name server answers each question for an IPv4 address with the public one.
node --eval '
const names = require("dgram").createSocket("udp4").bind(53, process.argv[1]);
names.on("message", (query, from) => {
  const end = query.indexOf(0, 12) + 5, isIPv4 = query[end - 3] === 1;
  const header = Buffer.from([query[0], query[1], 129, 128, 0, 1, 0, Number(isIPv4), 0, 0, 0, 0]);
  const record = Buffer.from(isIPv4 ? [192, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 192, 0, 2, 1] : []);
  names.send(Buffer.concat([header, query.subarray(12, end), record]), from.port, from.address);
});
require("http").createServer((_, answer) => answer.end("chart")).listen(80);' "$3" &
curl -q --noproxy '*' --silent --retry 20 --retry-delay 1 --retry-connrefused --output /dev/null "http://$public/"

# A second `lab up` repeats both.
for _ in 1 2; do
  /run/hosts/network.sh up lab
  /run/hosts/uplink.sh on lab "$2"
done >&2
ip netns add host
ip -n lab link add cable type veth peer name eth0 netns host
ip -n lab link set cable master br0 up
ip -n host address add 10.77.0.11/24 dev eth0
ip -n host link set eth0 up
ip -n host route add default via 10.77.0.1

download() {
  for server in charts.test $private; do
    echo "$1 $server: $(nsenter --net="/run/netns/$1" curl -q --noproxy '*' --silent --max-time 20 "http://$server/" || echo nothing)"
  done
}
download lab
# A host asks the lab's own address.
echo "nameserver 10.77.0.1" >/run/host.conf
export -f download
export private
unshare --mount bash -c 'mount --bind /run/host.conf /etc/resolv.conf; download host'
