import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { cosign } from "../../catalogue/k3s";
import { localPath } from "../../config/rules/localFiles";
import type { PreparedHost } from "../host/Host";
import { connectionOf } from "../remote/connection";
import { withAnswerCheck } from "../remote/silence";
import { step } from "../remote/step";
import type { K3sRelease } from "./release";

/** Every file that an air-gap directory can hold. A host only gets those for its architecture. */
const releaseFiles = [
  "k3s",
  "k3s-arm64",
  "sha256sum-amd64.txt",
  "sha256sum-arm64.txt",
  ...["zst", "gz"].flatMap((form) => [
    `k3s-airgap-images-amd64.tar.${form}`,
    `k3s-airgap-images-arm64.tar.${form}`,
  ]),
  "k3s-airgap-images-amd64.tar",
  "k3s-airgap-images-arm64.tar",
  "cosign-linux-amd64",
  "cosign-linux-arm64",
  "cosign_checksums.txt",
] as const;

/**
 * Ten hosts that share 10 Mbit/s need about an hour for 400 MB each. The script itself ends a
 * download that stalls.
 */
const installSeconds = 10_800;

/** Writable by the login user. The script then moves the files from here as root. */
const uploadDirectory = "/var/tmp";

/**
 * The verified k3s binary, staged on a host next to the running one.
 *
 * Without a pinned checksum, the digest comes from the release's sha256sum file.
 */
export class K3sBinary extends pulumi.ComponentResource {
  readonly staged: remote.Command;

  /** @param source release settings: version, checksum, download source. */
  constructor(host: PreparedHost, source: K3sRelease, opts: pulumi.ComponentResourceOptions) {
    super("bramble:k3s:K3sBinary", `${host.name}-k3s-release`, {}, opts);
    const directory = source.airGapDirectory && localPath(source.airGapDirectory);
    const uploads =
      directory === undefined
        ? []
        : releaseFiles
            .filter((file) => existsSync(join(directory, file)))
            .map((file) => this.upload(host, join(directory, file)));
    const origin =
      directory === undefined ? ["--url", source.downloadUrl] : ["--directory", uploadDirectory];
    const images = source.airGapImages ? ["--images", "required"] : [];
    const pins = (["amd64", "arm64"] as const).flatMap((architecture) => {
      const digest = source.checksums[architecture];
      return digest === undefined ? [] : [`--sha256-${architecture}`, digest];
    });
    const { version, checksums } = cosign;
    const verifier =
      source.signedImages.length === 0
        ? []
        : [
            ...["--cosign", version],
            ...["--cosign-amd64", checksums.amd64, "--cosign-arm64", checksums.arm64],
          ];
    const options = [...origin, ...images, ...pins, ...verifier];
    this.staged = step(this, `${host.name}-binary`, [host.prepared, ...uploads], {
      host,
      create: {
        script: "k3s-install.sh",
        args: ["converge", "--version", source.version, ...options],
        timeoutSeconds: installSeconds,
      },
    });
    this.registerOutputs({});
  }

  private upload(host: PreparedHost, path: string): remote.CopyToRemote {
    const file = basename(path);
    return new remote.CopyToRemote(
      `${host.name}-upload-${file}`,
      {
        connection: connectionOf(host),
        source: new pulumi.asset.FileAsset(path),
        remotePath: `${uploadDirectory}/${file}`,
        // The provider copies nothing when only the connection changes, but a new host key means a
        // new disk.
        triggers: [host.generation, host.hostKey ?? ""],
      },
      withAnswerCheck(host, { parent: this, dependsOn: [host.prepared] }),
    );
  }
}
