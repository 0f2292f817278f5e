import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { chartArchive } from "../../../catalogue/charts";
import { imageReference, images } from "../../../catalogue/images";
import { writeChart } from "../../../lab/charts/archive";
import { inside } from "../../../lab/hosts";
import { eventually } from "../support/eventually";
import { finish } from "../support/finish";
import { gatePassword, kubectl, lab, pulumi, up, writeSection } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const source = { chart: "hello", repository: "https://charts.invalid", version: "1.0.0" };

const script = `
require("node:http").createServer((_, answer) => answer.end(process.env.GREETING + " ")).listen(8080);
process.on("SIGTERM", () => process.exit());`;

const [metadata, labels] = [{ name: "hello" }, { app: "hello" }];

/** As plain as charts come: no limits, no security context, and a claim that Helm deletes. */
const objects = [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          containers: [
            {
              name: "hello",
              image: imageReference(images.node),
              command: ["node", "--eval", script],
              env: [{ name: "GREETING", value: "{{ .Values.greeting.text }}" }],
              readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
              volumeMounts: [{ name: "data", mountPath: "/data" }],
            },
          ],
          volumes: [{ name: "data", persistentVolumeClaim: { claimName: "hello" } }],
        },
      },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
  },
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata,
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
  },
];

/** The page, followed by its status. */
async function askHello(password?: string): Promise<string> {
  const name = "hello.local.bramble.home.arpa";
  const curl = ["curl", "-sk", "--max-time", "10", "--config", "-", "--write-out", "%{http_code}"];
  const address = ["--resolve", `${name}:443:10.77.0.150`, `https://${name}/`];
  const login = password === undefined ? "" : `user = "admin:${password}"`;
  return (await finish(inside(lab, [...curl, ...address]), login)).stdout;
}

describe("a chart of the user", () => {
  const greeting = "good-morning-7c1f";
  let mirror = "";

  before(async () => {
    await oneServerIsUp();
    // Another path would upgrade all releases, so the chart joins those of the lab.
    writeSection("charts", (before) => {
      mirror = String(before["mirror"]);
      return before;
    });
    const files = objects.map(
      (one) => [`templates/${one.kind}.yaml`, JSON.stringify(one, null, 2)] as const,
    );
    await writeChart(mirror, source, Object.fromEntries(files));
  });
  after(() => {
    rmSync(join(mirror, chartArchive(source)), { force: true });
  });

  it("answers through Traefik only with the login, and keeps its volume when it is removed", async () => {
    await pulumi(["config", "set", "--secret", "helloGreeting"], greeting);
    const hello = { ...source, host: "hello", secrets: { "greeting.text": "helloGreeting" } };
    writeSection("releases", () => ({ hello }));
    let volume: string;
    try {
      await up();
      const password = await gatePassword();
      await eventually(
        () => askHello(password),
        (text) => text === `${greeting} 200`,
      );
      for (const wrong of [undefined, "wrong"]) assert.match(await askHello(wrong), /401$/);
      assert.ok(!(await pulumi(["stack", "export"])).includes(greeting));
      volume = await kubectl(
        "get pvc --namespace hello hello --output jsonpath={.spec.volumeName}",
      );
    } finally {
      writeSection("releases", () => ({}));
      await pulumi(["config", "rm", "helloGreeting"]);
      await up();
    }
    const policy = "persistentVolumeReclaimPolicy";
    assert.equal(await kubectl(`get pv ${volume} --output jsonpath={.spec.${policy}}`), "Retain");
    await kubectl(`patch pv ${volume} --patch '{"spec":{"${policy}":"Delete"}}'`);
    await kubectl("delete namespace hello");
    await eventually(
      () => kubectl(`get pv ${volume} --ignore-not-found`),
      (text) => text === "",
    );
  });
});
