import type { MediaConfig } from "../../config/schema";
import { ownContainer, renderSidecar } from "../ownApps/containers";
import { ownFiles } from "../ownApps/files";
import { deviceVolumes } from "../ownApps/volumes";
import { internetOf } from "../app/renderNetwork";
import type { AppSpec } from "../app/spec";
import type { MediaAppName } from "./mediaApps";

/** A media app with the sidecars of its row, and with no way out but what that allows. */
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
    // A peer that came in at its address would be answered past the VPN.
    ports: tunnel.internet === true ? ports : ports.slice(0, 1),
    fileData: Object.fromEntries(sidecars.flatMap(({ data }) => Object.entries(data))),
    volumes: [
      ...volumes,
      ...sidecars.flatMap((one) => one.volumes.map(({ volume }) => ({ volume }))),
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
