import { generateKeyPairSync, randomBytes, X509Certificate } from "node:crypto";
import type { certificates } from "@pulumi/kubernetes/types/output";
import { stringify } from "yaml";
import { run } from "../../../components/shared/run";
import { peopleGroup } from "../../../components/platform/renderPeople";
import { emergencyRole } from "../../../config/sections/cluster";
import type { Config } from "../../../config/schema";
import { findObject, type Kubectl, type StoredObject } from "../../lib/kubectl/kubectl";
import { pollFor } from "../../../components/cluster/waiting";

export interface PersonRequest {
  readonly name: string;
  /** A role of `cluster.people`. */
  readonly role: string;
  /** Namespace of the role. Default: the whole cluster. */
  readonly namespace?: string | undefined;
  readonly hours: number;
}

export interface PersonAccess {
  /** Secret: contains the private key. */
  readonly kubeconfig: string;
  readonly context: string;
  /** User name on the API server. */
  readonly user: string;
  readonly serial: string;
  readonly until: Date;
}

/** Maximum lifetime in hours. Kubernetes cannot revoke client certificates, so they must expire. */
const mostHours = 168;

const certificatePatienceSeconds = 30;

/**
 * Validates a request and returns one line with the problem and the fix; undefined if it is valid.
 *
 * A role without a binding would give a certificate without any permissions.
 */
export function personMistake(
  { name, role, namespace, hours }: PersonRequest,
  { cluster: { people } }: Config,
): string | undefined {
  if (!/^[a-z0-9][a-z0-9._-]{0,40}$/.test(name)) {
    return `${name} is no name for a certificate (lower-case letters, digits, '.', '_' and '-')`;
  }
  if (!Number.isInteger(hours) || hours < 1 || hours > mostHours) {
    return `--hours: a whole number from 1 to ${String(mostHours)}; a certificate cannot be revoked`;
  }
  if (role === emergencyRole.name) return emergencyRole.why;
  const known = people.some(
    (row) =>
      row.role === role &&
      (namespace === undefined
        ? row.namespaces === undefined
        : row.namespaces?.includes(namespace) === true),
  );
  if (known) return undefined;
  const wanted = namespace === undefined ? "" : `, namespaces: [${namespace}]`;
  return `nobody may be given the role ${role}${namespace === undefined ? "" : ` in ${namespace}`}: add { role: ${role}${wanted} } to cluster.people, then pulumi up`;
}

/** Creates a certificate signing request. The private key is passed on standard input. */
async function signingRequest(key: string, user: string, group: string): Promise<string> {
  // Node.js connects standard input as a socket, which openssl cannot open as /dev/stdin. `cat`
  // provides a pipe.
  const command = 'cat | openssl req -new -key /dev/stdin -subj "$1"';
  const args = ["-c", command, "sh", `/O=${group}/CN=${user}`];
  const { code, stdout, stderr } = await run("sh", args, { input: key });
  if (code === 0) return stdout;
  if (code === 127) throw new Error("openssl is missing: install it");
  throw new Error(`openssl makes no request: ${stderr.trim().split("\n").at(-1) ?? ""}`);
}

async function issued(kubectl: Kubectl, name: string): Promise<string> {
  type Request = StoredObject<certificates.v1.CertificateSigningRequest>;
  const certificate = await pollFor(
    { seconds: certificatePatienceSeconds, everySeconds: 0.5 },
    async () => (await findObject<Request>(kubectl, "csr", name))?.status?.certificate,
  );
  if (certificate !== undefined) return certificate;
  throw new Error(
    `the cluster signs no certificates for its API (kubernetes.io/kube-apiserver-client): no answer to ${name} in ${String(certificatePatienceSeconds)} s`,
  );
}

/** Returns the cluster entry of kubectl's current context, with the embedded CA certificate. */
async function currentCluster(kubectl: Kubectl): Promise<object> {
  const text = await kubectl(["config", "view", "--minify", "--raw", "--flatten", "-o", "json"]);
  const { clusters } = JSON.parse(text) as { clusters?: { cluster: object }[] };
  const cluster = clusters?.[0]?.cluster;
  if (cluster === undefined) throw new Error("the administrator's kubeconfig names no cluster");
  return cluster;
}

/**
 * Issues a client certificate for a person, signed by the cluster. The private key is generated
 * locally and is only in the returned kubeconfig. kubectl must run as a cluster administrator.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/
 */
export async function issuePersonAccess(
  kubectl: Kubectl,
  clusterName: string,
  { name, role, namespace, hours }: PersonRequest,
): Promise<PersonAccess> {
  const { privateKey } = generateKeyPairSync("ec", {
    namedCurve: "P-256",
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  // A separate prefix ensures that no other role binding matches the user.
  const user = `bramble:${name}`;
  const request = await signingRequest(privateKey, user, peopleGroup(role, namespace));
  const csr = `bramble-${name.replaceAll("_", "-")}-${randomBytes(4).toString("hex")}`;
  const object = {
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name: csr },
    spec: {
      request: Buffer.from(request, "utf8").toString("base64"),
      signerName: "kubernetes.io/kube-apiserver-client",
      expirationSeconds: hours * 3600,
      usages: ["client auth"],
    },
  };
  await kubectl(["create", "--filename", "-"], JSON.stringify(object));
  try {
    await kubectl(["certificate", "approve", csr]);
    const certificate = await issued(kubectl, csr);
    const { serialNumber, validTo } = new X509Certificate(Buffer.from(certificate, "base64"));
    const context = `${clusterName}-${name}-${[role, namespace].filter(Boolean).join("-")}`;
    const key = Buffer.from(privateKey, "utf8").toString("base64");
    const kubeconfig = stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: clusterName, cluster: await currentCluster(kubectl) }],
      contexts: [{ name: context, context: { cluster: clusterName, user: context, namespace } }],
      users: [
        { name: context, user: { "client-certificate-data": certificate, "client-key-data": key } },
      ],
      "current-context": context,
    });
    return { kubeconfig, context, user, serial: serialNumber, until: new Date(validTo) };
  } finally {
    await kubectl(["delete", "csr", csr, "--ignore-not-found"]).catch(() => undefined);
  }
}
