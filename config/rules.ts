import { secretForm } from "../catalogue/secretForms";
import { addressFindings } from "./addressRules";
import { appHostWarnings, appsProblems, scheduleWarnings, sharedNameProblems } from "./appRules";
import { peopleProblems } from "./cluster";
import { databaseProblems } from "./databaseRules";
import { deliveryProblems } from "./delivery";
import { backupWarning } from "./derived";
import { gateWarnings } from "./gate";
import { secretsProblems } from "./inventory";
import { clusterProblems, hostKeyProblems, serverCountWarnings, sudoProblems } from "./hosts";
import {
  registryProblems,
  registryWarnings,
  rotationProblems,
  signatureProblems,
  snapshotProblems,
} from "./k3s";
import { mediaProblems } from "./media";
import { ingressAddressWarnings, nameProblems, poolProblems } from "./network";
import { appBackupProblems } from "./ops";
import {
  certificateProblems,
  ingressProblems,
  monitoringWarnings,
  receiverProblems,
} from "./platform";
import { type Findings, formatPath, type Problem, repeatedNames } from "./problems";
import { mediaNamespaceProblems, releaseWarnings, releasesProblems } from "./releaseRules";
import type { Config } from "./schema";
import { storageProblems } from "./storage";
import { upsProblems } from "./ups";

/** Checks all rules that involve more than one field, in the order in which they are reported. */
export function checkRules(config: Config): Findings {
  const { k3s, platform, network } = config;
  const addresses = addressFindings(config);
  return {
    problems: [
      ...clusterProblems(config),
      ...peopleProblems(config.cluster),
      ...sudoProblems(config),
      ...repeatedNames(config.hosts, "hosts"),
      ...repeatedNames(network.pools, "network.pools"),
      ...addresses.problems,
      ...hostKeyProblems(config),
      ...registryProblems(k3s),
      ...signatureProblems(k3s),
      ...snapshotProblems(k3s),
      ...appBackupProblems(config.ops),
      ...rotationProblems(k3s),
      ...secretsProblems(config.secrets),
      ...clearSecretProblems(config),
      ...storageProblems(config),
      ...upsProblems(config),
      ...poolProblems(config),
      ...deliveryProblems(config),
      ...receiverProblems(platform.monitoring),
      ...certificateProblems(platform.certManager, network.domain),
      ...nameProblems(config),
      ...ingressProblems(platform, network.domain),
      ...mediaProblems(config),
      ...mediaNamespaceProblems(config),
      ...appsProblems(config),
      ...sharedNameProblems(config),
      ...databaseProblems(config),
      ...releasesProblems(config),
    ],
    warnings: [
      ...serverCountWarnings(config),
      ...addresses.warnings,
      ...scheduleWarnings(config),
      ...ingressAddressWarnings(config),
      ...registryWarnings(k3s),
      ...monitoringWarnings(platform.monitoring),
      ...placeWarnings(config),
      ...appHostWarnings(config),
      ...releaseWarnings(config),
      ...gateWarnings(config),
    ],
  };
}

function placeWarnings(config: Config): Problem[] {
  const message = backupWarning(config);
  const path = config.cluster.source === "existing" ? "ops.appBackups" : "k3s.snapshots.offHost";
  return message === undefined ? [] : [{ path, message }];
}

function texts(value: unknown, path: readonly PropertyKey[]): [readonly PropertyKey[], string][] {
  if (typeof value === "string") return [[path, value]];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    texts(part, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

/**
 * Reports unencrypted secrets in any setting, because they would be visible in Git, previews and
 * logs. The message does not contain the secret.
 */
export function clearSecretProblems(config: object): Problem[] {
  return texts(config, []).flatMap(([path, text]) => {
    const what = secretForm(text, "configuration");
    if (what === undefined) return [];
    return {
      path: formatPath(path),
      message: `holds ${what} in clear text: take it out, change it where it is valid, and keep the new one as a secret (docs/secrets.md)`,
    };
  });
}
