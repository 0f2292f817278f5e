import { imageReference, images } from "../../catalogue/images";
import type { AppSpec } from "../app/spec";
import { leastPrivilege } from "../shared/podSecurity";
import { opsNamespace } from "./blackbox";

/** A DNS server at an address of the LAN that answers the apps' names with the ingress address. */
export function nameServer(
  domain: string,
  ingress: string,
  address: string,
  outsideDomain: readonly string[] = [],
): AppSpec {
  const zone = `$ORIGIN ${domain}.
$TTL 60
@ IN SOA ns hostmaster 1 3600 600 86400 60
@ IN A ${ingress}
* IN A ${ingress}
`;
  const lines = outsideDomain.map((name) => `    ${ingress} ${name}\n`).join("");
  const hosts = lines && `  hosts /dev/null {\n${lines}    ttl 60\n    fallthrough\n  }\n`;
  // Other names go to public resolvers. The hosts' resolver is usually the router. If the router
  // forwards to this server, every query would loop, also those of the cluster's own DNS.
  const corefile = `${domain} {
  file /etc/coredns/zone
}
. {
${hosts}  forward . 1.1.1.1 9.9.9.9
  cache
  errors
}
`;
  return {
    name: "name-server",
    namespace: opsNamespace,
    component: "dns",
    partOf: "ops",
    description: "Tells devices in the LAN the address of the apps' names",
    image: imageReference(images.coreDns),
    args: ["-conf", "/etc/coredns/Corefile"],
    user: 65532,
    // The CoreDNS binary has this file capability, and does not start unless the container has it
    // too.
    security: { ...leastPrivilege, capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] } },
    exclusive: false,
    // Two replicas, because devices that use this server cannot reach the Internet while it is
    // down.
    replicas: 2,
    ports: [
      { name: "dns-tcp", number: 53 },
      { name: "dns", number: 53, protocol: "UDP" },
    ],
    files: { "/etc/coredns/Corefile": corefile, "/etc/coredns/zone": zone },
    address,
    traffic: { from: [], to: ["internet"] },
    requests: { cpu: "10m", memory: "64Mi" },
    limits: { memory: "128Mi" },
  };
}
