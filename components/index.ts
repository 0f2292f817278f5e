// The package's `./components`. Importing it reads no configuration and makes no resource.
export { App, type AppArgs } from "./app/App";
export type { AppPort } from "../catalogue/network";
export type { ClaimSpec, MountedVolume, Peer, SecretKey } from "./app/spec";
export { ChartRelease, type ChartReleaseArgs, type ReleaseSecret } from "./helm/ChartRelease";
export { K3sCluster } from "./k3s/K3sCluster";
export type { K3sClusterArgs } from "./k3s/plainCluster";
