import { imageReference, images } from "../../catalogue/images";
import { pods } from "../../catalogue/network";
import { selectorLabels } from "../app/renderMetadata";
import type { AppSpec } from "../app/spec";
import { opsNamespace } from "./blackbox";
import { preferred } from "../shared/affinity";

/** The Secret with the auth key, and its key there. */
export const authKey = { secret: "tailscale", key: "authKey" } as const;

/**
 * Two subnet routers of Tailscale: when one fails, the other takes over. They route only to the
 * ingress and the DNS server.
 *
 * @param cluster prefix of their names at Tailscale.
 * @param ingress address of Traefik.
 * @param names the DNS server for the apps' names; unset if there is none.
 * @see https://tailscale.com/kb/1282/docker
 */
export function subnetRouters(
  cluster: string,
  ingress: string,
  names: AppSpec | undefined,
): AppSpec[] {
  const component = "remote-access";
  const nameServer = names ? [{ labels: selectorLabels(names), ports: names.ports ?? [] }] : [];
  const reached = [ingress, names?.address].filter((address) => address !== undefined);
  return ["tailscale-1", "tailscale-2"].map((name) => ({
    name,
    namespace: opsNamespace,
    component,
    partOf: "ops",
    description: "Brings the apps to devices that are away from home",
    image: imageReference(images.tailscale),
    environment: {
      TS_HOSTNAME: `${cluster}-${name}`,
      TS_ROUTES: reached.map((address) => `${address}/32`).join(","),
      // The image passes this variable on a command line, so it names a file instead of the key.
      TS_AUTHKEY: `file:/auth/${authKey.key}`,
      // Log in only once, because the auth key expires after 90 days at most. The volume keeps the
      // login and the approval of the routes. An empty `TS_KUBE_SECRET` keeps Tailscale from
      // storing them in a Secret, which would need access to the Kubernetes API.
      TS_AUTH_ONCE: "true",
      TS_STATE_DIR: "/state",
      TS_KUBE_SECRET: "",
      TS_ENABLE_HEALTH_CHECK: "true",
    },
    user: 1000,
    exclusive: true,
    ports: [{ name: "health", number: 9002 }],
    health: { path: "/healthz" },
    claims: [{ name, size: "100Mi", accessMode: "ReadWriteOnce" }],
    volumes: [
      {
        volume: { name: "state", persistentVolumeClaim: { claimName: name } },
        mount: { mountPath: "/state" },
      },
      {
        volume: { name: "auth", secret: { secretName: authKey.secret } },
        mount: { mountPath: "/auth", readOnly: true },
      },
    ],
    traffic: {
      from: [],
      to: [
        "internet",
        // Lets a device at home connect directly. Otherwise its streams would go through a relay.
        "udp",
        { ...pods.traefik, ports: [{ number: 8000 }, { number: 8443 }] },
        ...nameServer,
      ],
    },
    pod: { affinity: { podAntiAffinity: preferred({ "app.kubernetes.io/component": component }) } },
    requests: { cpu: "10m", memory: "48Mi" },
    limits: { memory: "128Mi" },
  }));
}
