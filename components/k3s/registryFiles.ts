import * as pulumi from "@pulumi/pulumi";
import {
  hasRegistries,
  holdsLogins,
  type Registries,
  registryCaFiles,
  type RegistryLogins,
  renderDockerLogins,
  renderRegistries,
} from "./registries";
import type { StagedFile } from "../host/Host";

interface RegistryFilesArgs {
  readonly registries: Registries;
  readonly logins: pulumi.Output<RegistryLogins> | undefined;
  /**
   * Whether the kubelet logs in to registries. With a login of its own, containerd would skip the
   * check of signatures.
   */
  readonly kubeletLogsIn: boolean;
}

/** The files for `k3s.registries`; none if no registry is configured. */
export function registryFiles(args: RegistryFilesArgs): StagedFile[] {
  const { registries, logins, kubeletLogsIn } = args;
  if (!hasRegistries(registries)) return [];
  const cas = Object.entries(registryCaFiles(registries)).map(([name, content]) => ({
    name,
    content,
    secret: false,
  }));
  const name = "registries.yaml";
  const open = { name, content: renderRegistries(registries), secret: false };
  if (!holdsLogins(registries)) return [open, ...cas];
  const content = pulumi.secret(
    pulumi
      .output(logins ?? {})
      .apply((given) =>
        kubeletLogsIn ? renderDockerLogins(given) : renderRegistries(registries, given),
      ),
  );
  return kubeletLogsIn
    ? [open, { name: "kubelet/config.json", content, secret: true }, ...cas]
    : [{ name, content, secret: true }, ...cas];
}
