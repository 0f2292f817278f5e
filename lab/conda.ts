import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cached, folderFor } from "./cache";
import { cacheFolder } from "./folders";
import { fullOutputOf } from "./programs";

/** Installs packages of conda-forge into a new folder, with options of micromamba. */
export async function condaFolder(folder: string, ...args: readonly string[]): Promise<void> {
  const home = join(cacheFolder(), "conda");
  mkdirSync(home, { recursive: true });
  const create = ["create", "--quiet", "--yes", "--root-prefix", home, "--prefix", folder];
  const channel = ["--override-channels", "--channel", "conda-forge"];
  await fullOutputOf("flock", [home, "micromamba", ...create, ...channel, ...args]);
}

/** The newest Kubernetes that conda-forge has. */
export const kubernetesVersion = "1.34.3";

const programs = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
  "kubelet",
  "kubectl",
];

/** Lab hosts have the cache's folder `hosts` at /usr/lib/lab, and share these programs in memory. */
export const kubernetesFolder = (version = kubernetesVersion): string =>
  folderFor("hosts/kubernetes", [version, programs]);

/** Installs the programs of Kubernetes, once, and returns their folder. */
export function installKubernetes(version = kubernetesVersion): Promise<string> {
  return cached(kubernetesFolder(version), async (folder) => {
    const all = join(folder, "all");
    const packages = ["server", "node", "client"].map((part) => `kubernetes-${part}=${version}`);
    await condaFolder(all, "--no-deps", ...packages);
    for (const name of programs) renameSync(join(all, "bin", name), join(folder, name));
    rmSync(all, { recursive: true });
  });
}

export const composeVersion = "5.5.1";

/** Installs Docker Compose, once, and returns the program. */
export async function installCompose(): Promise<string> {
  const compose = `docker-compose=${composeVersion}`;
  const installed = await cached(folderFor("compose", compose), async (folder) => {
    await condaFolder(join(folder, "all"), "--no-deps", compose);
  });
  return join(installed, "all", "bin", "docker-compose");
}

export const argoCdVersion = "3.4.3";

/** Installs Argo CD with what it starts and needs, once, and returns the folder of the programs. */
export async function installArgoCd(): Promise<string> {
  // Its CLI is also each of its controllers and servers.
  const packages = [`argocd-cli=${argoCdVersion}`, "kustomize=5", "redis-server"];
  const installed = await cached(folderFor("argocd", packages), (folder) =>
    condaFolder(join(folder, "all"), ...packages),
  );
  return join(installed, "all", "bin");
}
