import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const folder = join(__dirname, "../../../../components/platform/alloy");

/** The line filters of Alloy's stages that name an event, by its name. */
const filters = ["audit.alloy", "journal.alloy"].flatMap((file) =>
  [
    ...readFileSync(join(folder, file), "utf8").matchAll(
      /selector = `\{.*?\} (.*)`\s+stage\.(?:static_labels \{\s+values = \{ event = "(\w+)"|metrics)/g,
    ),
  ].map(([, text = "", event = "ssh"]) => ({
    event,
    parts: [...text.matchAll(/([|!])~ ("(?:[^"\\]|\\.)*")/g)].map(([, sign, quoted = ""]) => ({
      wanted: sign === "|",
      pattern: new RegExp(JSON.parse(quoted) as string),
    })),
  })),
);

const eventsOf = (line: string): string[] =>
  filters
    .filter(({ parts }) => parts.every(({ wanted, pattern }) => pattern.test(line) === wanted))
    .map(({ event }) => event);

/** A line of the API server's audit log, whose fields are always in this order. */
function request(
  verb: string,
  resource: string,
  {
    code = 200,
    user = "system:admin",
    agent = "kubectl/v1.36.4",
    query = "",
    answer = {},
  }: { code?: number; user?: string; agent?: string; query?: string; answer?: object } = {},
): string {
  return JSON.stringify({
    kind: "Event",
    level: "RequestResponse",
    stage: "ResponseComplete",
    requestURI: `/apis/x/v1/${resource}${query}`,
    verb,
    user: { username: user, groups: ["system:authenticated"] },
    sourceIPs: ["10.69.1.50"],
    userAgent: agent,
    objectRef: { resource, namespace: "media", name: "radarr", apiGroup: "x", apiVersion: "v1" },
    responseStatus: { metadata: {}, code },
    responseObject: answer,
    requestReceivedTimestamp: "2026-01-02T03:04:05.000000Z",
  });
}

const roleRef = {
  apiGroup: "rbac.authorization.k8s.io",
  kind: "ClusterRole",
  name: "cluster-admin",
};
const binding = {
  kind: "ClusterRoleBinding",
  subjects: [{ kind: "User", name: "guest" }],
  roleRef,
};

describe("what Alloy counts for the security alerts", () => {
  const cases: readonly (readonly [what: string, line: string, events: readonly string[]])[] = [
    ["a request without a valid token", request("list", "secrets", { code: 401 }), ["refused"]],
    ["a request without the right to it", request("get", "pods", { code: 403 }), ["refused"]],
    ["an answered request", request("get", "networkpolicies"), []],
    [
      "a new administrator",
      request("create", "clusterrolebindings", { code: 201, answer: binding }),
      ["administrator"],
    ],
    [
      "a preview of one",
      request("create", "clusterrolebindings", { answer: binding, query: "?dryRun=All" }),
      [],
    ],
    [
      "a binding of another role",
      request("create", "clusterrolebindings", {
        answer: { ...binding, roleRef: { ...roleRef, name: "view" } },
      }),
      [],
    ],
    ["a network policy deleted by hand", request("delete", "networkpolicies"), ["policy"]],
    [
      "an admission policy changed by hand",
      request("patch", "validatingadmissionpolicies"),
      ["policy"],
    ],
    [
      "a policy changed by Pulumi",
      request("patch", "networkpolicies", { agent: "pulumi-kubernetes/v4.34.2" }),
      [],
    ],
    [
      "a webhook whose certificate cert-manager renews",
      request("update", "validatingwebhookconfigurations", {
        user: "system:serviceaccount:cert-manager:cert-manager-cainjector",
      }),
      [],
    ],
    ["a deleted pod", request("delete", "pods"), []],
    [
      "an SSH login that failed",
      "Connection closed by authenticating user pi 10.69.1.66 port 51234 [preauth]",
      ["ssh"],
    ],
    ["an SSH login", "Accepted publickey for pi from 10.69.1.50 port 51234 ssh2: ED25519 x", []],
  ];
  for (const [what, line, events] of cases) {
    it(`${what}: ${events.join() || "nothing"}`, () => {
      assert.deepEqual(eventsOf(line), events);
    });
  }
});
