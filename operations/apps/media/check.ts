import { wiringSpec } from "../../../components/media/renderWiring";
import type { MediaConfig } from "../../../config/schema";
import { runsNothing } from "../../lib/pulumi/deployment";
import { clusterOptions, withKubeconfig } from "../../lib/kubectl/kubectl";
import { withPortForwards } from "../../lib/kubectl/portForward";
import { readStackConfig } from "../../lib/stackFile/read";
import {
  type DoctorOptions,
  type Examined,
  exitCodeOf,
  renderExamined,
} from "../../lib/diagnosis/report";
import { checkAddress, type ClusterAccess, type AppAddress, appAddresses } from "../addresses";
import { checkLinks } from "./checkLinks";
import { checkPlexAccount } from "./checkPlex";
import { readKeys } from "./keys";
import { messageOf } from "../../lib/messageOf";

export interface MediaCheckOptions {
  readonly media: MediaConfig;
  /** Addresses of the apps. Default: those in the configuration. */
  readonly reached?: readonly AppAddress[];
  /** Calls a function with access to the cluster. */
  readonly inCluster: (work: (access: ClusterAccess) => Promise<Examined[]>) => Promise<Examined[]>;
}

/**
 * Checks every app, then the connections between them. A check that cannot run fails. Read-only.
 */
export async function examineMedia({
  media,
  inCluster,
  ...given
}: MediaCheckOptions): Promise<Examined[]> {
  const reached = given.reached ?? appAddresses(media);
  if (reached.length === 0) throw new Error("bramble:media.apps: no app is enabled");
  const checkAll = async (access?: ClusterAccess) => {
    const urls = new Map<string, string>();
    const findings = reached.map(async (one) => {
      const { finding, url } = await checkAddress(one, access);
      if (url !== undefined) urls.set(one.app, url);
      return finding;
    });
    return { urls, addresses: { subject: "addresses", findings: await Promise.all(findings) } };
  };
  try {
    return await inCluster(async (access) => {
      const keys = await readKeys(access.kubectl, media);
      const { urls, addresses } = await checkAll(access);
      const { namespace } = media;
      const findings = await checkLinks({ spec: wiringSpec(media), namespace, keys, urls });
      findings.push(...(await checkPlexAccount(media, urls.get("plex"), access.kubectl)));
      return [addresses, { subject: "chain", findings }];
    });
  } catch (error) {
    if (runsNothing(error)) throw error;
    const found = messageOf(error);
    const fix = "no connection is checked without them: fix that first";
    const finding = { id: "keys", title: "the apps' keys", state: "fail", found, fix } as const;
    return [(await checkAll()).addresses, { subject: "chain", findings: [finding] }];
  }
}

/**
 * Reports for each media app whether it answers and whether it is connected to the next one.
 * kubectl reads the API keys from the cluster's Secrets, and reaches the apps without an address.
 *
 * @returns the exit code: 1 if a check failed or could not be made.
 */
export async function checkApps(options: DoctorOptions): Promise<number> {
  const { stack, directory, json, all, print } = options;
  const config = readStackConfig(stack, directory);
  if (!config.media.enabled) throw new Error(`Pulumi.${stack}.yaml turns the media stack off`);
  const examined = await examineMedia({
    media: config.media,
    inCluster: (work) =>
      withKubeconfig(stack, config, directory, (file, context, kubectl) =>
        withPortForwards(clusterOptions(file, context), (forward) => work({ kubectl, forward })),
      ),
  });
  print(json ? `${JSON.stringify(examined, null, 2)}\n` : renderExamined(examined, all));
  return exitCodeOf(examined);
}
