import { secretForm } from "../../catalogue/secretForms";
import type { HostSections } from "../hostSections";
import { manualPage } from "../problems/manual";
import {
  type Findings,
  formatPath,
  type Problem,
  repeatedNames,
  valuesIn,
} from "../problems/problems";
import { peopleProblems } from "../sections/cluster";
import { destinationProblems } from "../sections/destination";
import {
  clusterProblems,
  hostKeyProblems,
  serverCountWarnings,
  sshAddressProblems,
  sudoProblems,
} from "../sections/hosts";
import { registryProblems, rotationProblems, signatureProblems } from "../sections/k3s";
import { k3sKeyFindings } from "../sections/k3sKeys";
import { exportProblems, storageProblems } from "../sections/storage";
import { upsProblems } from "../sections/ups";
import { addressFindings } from "./addresses";
import { siteProblems } from "./sites";

/**
 * The rules that also hold for a cluster without the platform. Those about addresses, storage and
 * secrets read the other sections too, if the configuration has them.
 */
export function checkHostRules(config: HostSections): Findings {
  const { k3s, network } = config;
  const addresses = addressFindings(config);
  const keys = k3sKeyFindings(config);
  return {
    problems: [
      ...clusterProblems(config),
      ...peopleProblems(config.cluster),
      ...sudoProblems(config),
      ...repeatedNames(config.hosts, "hosts"),
      ...repeatedNames(network.pools, "network.pools"),
      ...addresses.problems,
      ...sshAddressProblems(config),
      ...hostKeyProblems(config),
      ...siteProblems(config),
      ...keys.problems,
      ...registryProblems(k3s),
      ...signatureProblems(k3s),
      ...destinationProblems("k3s.snapshots.offHost", k3s.snapshots.offHost, "required"),
      ...rotationProblems(k3s),
      ...clearSecretProblems(config),
      ...storageProblems(config),
      ...exportProblems(config),
      ...upsProblems(config),
    ],
    warnings: [...serverCountWarnings(config), ...addresses.warnings, ...keys.warnings],
  };
}

/**
 * Reports unencrypted secrets in any setting, because they would be visible in Git, previews and
 * logs. The message does not contain the secret.
 */
export function clearSecretProblems(config: object): Problem[] {
  return [...valuesIn(config)].flatMap(([path, text]) => {
    const what = typeof text === "string" ? secretForm(text, "configuration") : undefined;
    if (what === undefined) return [];
    return {
      path: formatPath(path),
      message: `holds ${what} in clear text: take it out, change it where it is valid, and keep the new one as a secret (${manualPage("secrets.md")})`,
    };
  });
}
