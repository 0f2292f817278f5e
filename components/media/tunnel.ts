import type { MediaConfig } from "../../config/schema";
import { ownContainer, renderSidecar } from "../ownApps/containers";
import { ownFiles } from "../ownApps/files";
import { deviceVolumes } from "../ownApps/volumes";
import { internetOf } from "../app/renderNetwork";
import type { AppSpec } from "../app/spec";
import type { MediaAppName } from "./mediaApps";

/**
 * Adds the sidecars from the stack file to a media app, such as a VPN client, and limits the app's
 * Internet access to its setting `internet`.
 */
export function withTunnel(media: MediaConfig, name: MediaAppName, app: AppSpec): AppSpec {
  const tunnel = media.apps[name];
  const { ports = [], volumes = [], traffic = { from: [], to: [] }, pod } = app;
  const sidecars = Object.entries(tunnel.sidecars).map(([sidecar, container]) => {
    const { data, mounted } = ownFiles(name, sidecar, container, []);
    const spec = ownContainer(name, [sidecar, container], [], true);
    return { ...spec, volumes: [...mounted, ...deviceVolumes(container)], data };
  });
  return {
    ...app,
    // Behind a VPN, expose only the web port: answers to a peer that connects to the app's address
    // would bypass the VPN.
    ports: tunnel.internet === true ? ports : ports.slice(0, 1),
    fileData: Object.fromEntries(sidecars.flatMap(({ data }) => Object.entries(data))),
    volumes: [
      ...volumes,
      ...sidecars.flatMap((sidecar) => sidecar.volumes.map(({ volume }) => ({ volume }))),
    ],
    traffic: {
      ...traffic,
      to: traffic.to.flatMap((peer): typeof traffic.to =>
        peer === "internet" ? internetOf(tunnel) : [peer],
      ),
    },
    pod: {
      ...pod,
      initContainers: [...(pod?.initContainers ?? []), ...sidecars.map(renderSidecar)],
    },
  };
}
