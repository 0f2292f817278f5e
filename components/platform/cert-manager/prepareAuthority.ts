import * as pulumi from "@pulumi/pulumi";
import { PrivateKey } from "@pulumi/tls/privateKey";
import { SelfSignedCert } from "@pulumi/tls/selfSignedCert";
import { readKeyring } from "../../../config/stored/keyring";
import type { Keyring } from "../../keyring/Keyring";
import { givenKeyring } from "../../keyring/keysFile";
import type { Api } from "../../cluster/api";
import { Unavailable } from "../../cluster/patience.ts";
import { runError } from "../../engine/runError";
import { realClock } from "../../cluster/waiting";
import { outside, valueOf } from "../../engine/outside";
import { Task } from "../../engine/Task";
import { checksum } from "../../shared/checksum";
import {
  type Authority,
  authorityEntry,
  authorityResource,
  expiryWarning,
  fingerprintOf,
  readAuthority,
  writeAuthority,
} from "./authority";
import { installAuthority, isInstalled } from "./authorityInCluster";
import { type AuthoritySources, chooseAuthority } from "./chooseAuthority";
import { authorityHours, authorityName } from "./values";

export interface AuthorityArgs {
  /** Keeps the private authority beyond `pulumi destroy`. */
  readonly keyring?: Keyring | undefined;
  /** The date of the private authority's last rotation. */
  readonly since?: string | undefined;
  readonly api?: Promise<Api | undefined> | undefined;
}

/** Its parent must not wait for the cluster, because the keyring would wait with it. */
function generate(since: string, parent: pulumi.Resource | undefined): pulumi.Output<Authority> {
  // `PrivateKey` has no input that would rotate it, so the date is part of the name.
  const name = since ? `${authorityResource}-${since.replaceAll(/\D/g, "")}` : authorityResource;
  const key = new PrivateKey(name, { algorithm: "ECDSA", ecdsaCurve: "P256" }, { parent });
  const { certPem } = new SelfSignedCert(
    name,
    {
      privateKeyPem: key.privateKeyPem,
      subject: { commonName: authorityName },
      isCaCertificate: true,
      validityPeriodHours: authorityHours,
      allowedUses: ["cert_signing", "digital_signature"],
    },
    { parent },
  );
  return pulumi.output({ since, certificate: certPem, key: key.privateKeyPem });
}

function clusterState(isBlank: boolean): AuthoritySources["cluster"] {
  const run = outside();
  if (run === undefined || isBlank) return "blank";
  const task = run.recorded("bramble:run:Task", authorityResource);
  return task?.outputs?.result ? "installed" : "unknown";
}

/**
 * Chooses the private authority, and adds it to the keyring.
 *
 * @param isBlank whether the cluster cannot have an authority yet.
 */
export function keepAuthority(args: AuthorityArgs, isBlank: boolean): pulumi.Output<Authority> {
  const { keyring, since = "", api = Promise.resolve(undefined) } = args;
  const run = outside();
  const generated = generate(since, keyring);
  const entry = keyring && readKeyring(givenKeyring())[authorityEntry];
  const kept = entry && readAuthority(entry.value);
  const chosen = chooseAuthority({ since, kept, cluster: clusterState(isBlank), api }).catch(
    (error: unknown) => {
      const { message } = error as Error;
      if (!run?.isPreview) throw runError(message);
      // A preview stores nothing, and the run that follows it asks again.
      run.warn(message);
      return undefined;
    },
  );
  const authority = pulumi
    .output(chosen)
    .apply((found) => (found ? pulumi.output(found) : generated));
  const text = pulumi.secret(authority.apply(writeAuthority));
  // The choice is made above, so each authority is a revision of its own.
  keyring?.keep(
    authorityEntry,
    text.apply((value) => checksum({ value })),
    text,
  );
  return pulumi.secret(authority);
}

/**
 * The task that puts the authority into its Secret. That is no resource of Pulumi, because
 * cert-manager writes to it too, and has created it in older clusters.
 */
export function installationOf(
  authority: pulumi.Output<Authority>,
  api: AuthorityArgs["api"],
  opts: pulumi.ComponentResourceOptions,
): Task {
  const known = () => Promise.all([api, valueOf(authority)]);
  const isDue = async (result: string | undefined) => {
    const [cluster, wanted] = await known();
    if (!wanted?.certificate) return true;
    const warning = expiryWarning(wanted, Date.now());
    if (warning) outside()?.warn(warning);
    if (result !== fingerprintOf(wanted)) return true;
    // The run has warned already that it cannot look at a cluster without a kubeconfig.
    if (cluster === undefined) return false;
    // If the cluster cannot be read, the task asks again, and fails with the reason. A preview
    // warns once of a cluster that is off, and shows no change for it.
    return isInstalled(cluster, wanted, realClock).then(
      (is) => !is,
      (error: unknown) => !(error instanceof Unavailable && outside()?.isPreview),
    );
  };
  const run = async () => {
    const [cluster, wanted] = await known();
    if (cluster === undefined || !wanted?.certificate)
      throw new Error("the private authority is not known yet: run pulumi up without --target");
    await installAuthority(cluster, wanted, realClock);
    return fingerprintOf(wanted);
  };
  return new Task(authorityResource, { isDue, run }, opts);
}
