import assert from "node:assert/strict";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { type Alias, ComponentResource } from "@pulumi/pulumi";
import { configSchema } from "../../../config/schema";
import { planAt } from "../../../operations/plan/against";
import { difference, isDifferent } from "../../../operations/plan/difference";
import { renderDifference, resourceLines } from "../../../operations/plan/differenceLines";
import { changedValues } from "../../../operations/plan/flatten";
import { renderMarkdown } from "../../../operations/plan/markdown";
import { type Plan, planOf, type PlannedResource } from "../../../operations/plan/plan";
import { runInProcess } from "../../../operations/lib/program/inProcess";
import {
  existingCluster,
  kubeconfig,
  ownCluster,
  plausibleOutputs,
  runProgram,
  type Sections,
} from "../../support/program";
import { projectDirectory } from "../../../operations/lib/ownPackage";

function resource(
  name: string,
  type: string,
  inputs: Record<string, unknown>,
  more: Partial<PlannedResource> = {},
): PlannedResource {
  return {
    ...{
      urn: `urn:${type}::${name}`,
      type,
      name,
      inputs,
      secretInputs: [],
      aliases: [],
      dependsOn: [],
    },
    ...{ parent: undefined, provider: undefined, deletedWith: undefined },
    ...more,
  };
}

const deployment = (name: string, image: string, more: object = {}) =>
  resource(name, "kubernetes:apps/v1:Deployment", {
    spec: { containers: [{ name, image, env: [{ name: "TZ", value: "UTC" }] }], ...more },
  });
const claim = (name: string, storageClassName: string) =>
  resource(name, "kubernetes:core/v1:PersistentVolumeClaim", { spec: { storageClassName } });
const plan = (...resources: PlannedResource[]): Plan => ({ stack: "home", resources });

describe("operations/plan/difference", () => {
  it("finds none between equal plans, whatever order resources are made in", () => {
    const one = deployment("radarr", "radarr:1");
    const found = difference(plan(one), plan({ ...one, dependsOn: ["urn:other"] }));
    assert.equal(isDifferent(found), false);
    assert.match(renderMarkdown(found, "main"), /^<!-- bramble-plan:home -->\n[^]*No difference/);
  });

  it("names what is added, removed, and each value that changes", () => {
    const found = difference(
      plan(deployment("radarr", "radarr:1"), deployment("lidarr", "lidarr:1")),
      plan(deployment("radarr", "radarr:2"), deployment("plex", "plex:1")),
    );
    assert.equal(
      renderDifference(found, "main", true),
      [
        "stack home against main: 1 to add, 1 to change, 1 to remove",
        "",
        "STARTS  plex",
        "STOPS  lidarr",
        "",
        "+ Deployment plex",
        "~ Deployment radarr",
        "    - spec.containers[radarr].image: radarr:1",
        "    + spec.containers[radarr].image: radarr:2",
        "- Deployment lidarr",
        "",
      ].join("\n"),
    );
  });

  it("finds none where a resource or its parent was renamed with an alias", async () => {
    class Parent extends ComponentResource {}
    const planned = async (program: () => unknown) => {
      const options = { stack: "home", config: {}, secretKeys: [], preview: true };
      const make = () => Promise.resolve({});
      return planOf("home", (await runInProcess(program, { ...options, make })).registrations);
    };
    const program = (type: string, name: string, aliases: Alias[]) => () => {
      const top = new Parent(type, name, {}, { aliases });
      const middle = new Parent("test:index:Middle", `${name}-middle`, {}, { parent: top });
      new Parent("test:index:Inner", "inner", {}, { parent: middle });
    };
    const before = await planned(program("test:index:Old", "old", []));
    const renamed = program("test:index:New", "new", [{ type: "test:index:Old", name: "old" }]);
    assert.equal(isDifferent(difference(before, await planned(renamed))), false);
    const lost = difference(before, await planned(program("test:index:New", "new", [])));
    assert.equal(lost.removed.length, 3);
  });

  it("fails for two resources of one URN, as the engine does", async () => {
    class Thing extends ComponentResource {}
    const options = { stack: "home", config: {}, secretKeys: [], preview: true };
    const twice = () => [1, 2].map(() => new Thing("test:index:Thing", "one"));
    await assert.rejects(
      runInProcess(twice, { ...options, make: () => Promise.resolve({}) }),
      /two resources have the URN urn:pulumi:home::bramble::test:index:Thing::one/,
    );
  });

  it("refuses other ranges for a cluster that exists", async () => {
    const planned = async (sections: Sections) =>
      planOf("home", (await runProgram(sections)).registrations);
    const k3s = { ...ownCluster.k3s, clusterCidr: "10.52.0.0/16", serviceCidr: "10.43.0.0/17" };
    const [before, after] = [await planned(ownCluster), await planned({ ...ownCluster, k3s })];
    const found = difference(before, after);
    for (const text of [renderDifference(found, "main"), renderMarkdown(found, "main")]) {
      assert.match(text, /k3s.clusterCidr: 10.42.0.0\/16 becomes 10.52.0.0\/16.*rebuild\.md/);
      assert.match(text, /k3s.serviceCidr: 10.43.0.0\/16 becomes 10.43.0.0\/17/);
    }
    assert.deepEqual(difference(after, after).refusals, []);
    assert.deepEqual(difference(plan(), after).refusals, []);
    // Earlier releases passed host bits on to k3s, which ignores them.
    const sloppy = JSON.stringify(before).replaceAll("10.42.0.0/16", "10.42.0.1/16");
    assert.deepEqual(difference(JSON.parse(sloppy) as Plan, before).refusals, []);
  });

  it("names `formerly` where a renamed app would start empty", async () => {
    const row = {
      image: "acme/notes:1",
      uses: ["postgres"],
      volumes: { "/data": { size: "1Gi" } },
    };
    const planned = async (apps: object) =>
      planOf("home", (await runProgram({ ...ownCluster, apps })).registrations);
    const before = await planned({ notes: row });
    const refusals = async (apps: object) =>
      difference(before, await planned(apps), configSchema.parse({ ...ownCluster, apps })).refusals;
    assert.match((await refusals({ memo: row })).join(), /^apps\.memo: .* add `formerly: notes`/);
    assert.deepEqual(await refusals({ memo: { ...row, formerly: "notes" } }), []);
  });

  it("says what is replaced, and what is lost by it", () => {
    const found = difference(
      plan(
        claim("media-configs", "nfs-client"),
        deployment("radarr", "radarr:1", { selector: { app: "a" } }),
        resource("media", "kubernetes:core/v1:Namespace", {}),
        resource("pi-2", "bramble:host:Host", {}),
      ),
      plan(
        claim("media-configs", "local-path"),
        deployment("radarr", "radarr:1", { selector: { app: "b" } }),
      ),
    );
    assert.deepEqual(
      found.changed.map(({ resource: { name }, replaced }) => [name, replaced]),
      [
        ["media-configs", true],
        ["radarr", true],
      ],
    );
    assert.deepEqual(
      found.losses.map((loss) => loss.split(":")[0]),
      ["media", "media-configs"],
    );
    assert.match(
      renderMarkdown(found, "main"),
      /> \[!CAUTION\]\n> \*\*Data is lost\.\*\*\n> - media: /,
    );
  });

  it("names the workloads that restart, and not those whose label changes", () => {
    const app = (name: string, label: string, image: string) =>
      resource(name, "kubernetes:apps/v1:Deployment", {
        metadata: { labels: { label } },
        spec: { template: { spec: { containers: [{ name, image }] } } },
      });
    const found = difference(
      plan(app("x", "1", "1"), app("y", "1", "1")),
      plan(app("x", "1", "2"), app("y", "2", "1")),
    );
    assert.match(renderDifference(found, "main"), /^RESTARTS {2}x$/m);
  });

  it("does not call lost what the engine only forgets", () => {
    const marker = resource("media-delivery", "bramble:workload:DeliveredByPulumi", {});
    const kept = { ...claim("media-configs", "nfs-client"), deletedWith: marker.urn };
    const found = difference(plan(marker, kept), plan());
    assert.deepEqual(found.losses, []);
    assert.deepEqual(
      found.forgotten.map(({ name }) => name),
      ["media-configs"],
    );
    assert.match(
      renderDifference(found, "main", true),
      /media-configs: leaves the state, is not deleted/,
    );
    assert.match(renderDifference(found, "main"), /are not deleted, of media-configs$/m);
  });

  it("shows of long texts just what differs", () => {
    const script = (line: string) =>
      resource("scripts", "command:remote:Command", {
        stdin: [...Array<string>(200).fill("same"), line, ...Array<string>(200).fill("same")].join(
          "\n",
        ),
      });
    const text = renderMarkdown(difference(plan(script("old")), plan(script("new"))), "main");
    assert.match(text, /-old\n\+new\n/);
    assert.ok(text.split("\n").length < 40);
  });

  describe("of lists, long texts and several hosts", () => {
    const rule = (app: string, port = 80) => ({ ports: [{ port }], to: [{ app }] });
    const linesOf = (before: Record<string, unknown>, after: Record<string, unknown>) =>
      resourceLines(difference(plan(resource("a", "T", before)), plan(resource("a", "T", after))))
        .slice(1)
        .map((line) => line.trim());

    it("shows the entry that a list gains, loses or changes, and not those that shift", () => {
      const [a, b, c, d] = ["a", "b", "c", "d"].map((app) => rule(app));
      assert.deepEqual(
        linesOf({ rules: [a, b, c, d] }, { rules: [rule("x"), a, rule("b", 81), c] }),
        [
          '+ rules[0]: {"ports":[{"port":80}],"to":[{"app":"x"}]}',
          "- rules[2].ports[0].port: 80",
          "+ rules[2].ports[0].port: 81",
          '- rules[3]: {"ports":[{"port":80}],"to":[{"app":"d"}]}',
        ],
      );
    });

    it("finds one change for one more entry, and some change for any other list", async () => {
      const entry = fc.record({ to: fc.nat(3), ports: fc.array(fc.nat(2), { maxLength: 2 }) });
      const list = fc.array(entry, { minLength: 1 });
      const changes = (from: unknown, to: unknown) => changedValues({ a: from }, { a: to });
      const property = fc.property(list, list, entry, fc.nat(), (one, other, added, at) => {
        const index = at % (one.length + 1);
        const longer = [...one.slice(0, index), added, ...one.slice(index)];
        assert.deepEqual(
          changes(one, longer).map(({ from }) => from),
          [undefined],
        );
        assert.deepEqual(
          changes(longer, one).map(({ to }) => to),
          [undefined],
        );
        assert.equal(changes(one, other).length === 0, isDeepStrictEqual(one, other));
      });
      await fc.assert(property, { seed: 8 });
    });

    it("shows of a long list of names those that differ", () => {
      const names = Array.from({ length: 20 }, (_, index) => `app-${index}.home.arpa`);
      assert.deepEqual(linesOf({ names }, { names: [...names.slice(1), "blog.home.arpa"] }), [
        "- names[]: app-0.home.arpa",
        "+ names[]: blog.home.arpa",
      ]);
    });

    it("cuts a word that fills the screen", () => {
      const rule = (last: string) => ({ match: "/path|".repeat(1000) + last });
      const lines = linesOf(rule("/a"), rule("/b"));
      assert.match(lines.at(-1) ?? "", /^\+.{999}… 5003 more characters$/);
    });

    it("shows whole lines of a command that is a script", () => {
      const script = (line: string) => ({ create: `# Saves the keys.\n${line}\n` });
      assert.deepEqual(linesOf(script("exit 0"), script("exit 1")).slice(-2), [
        "-exit 0",
        "+exit 1",
      ]);
    });

    it("keeps one more app on two screens", async () => {
      const app = (host: string) => ({
        image: "acme/app:1",
        port: 80,
        host,
        volumes: { "/data": { size: "1Gi" } },
      });
      const planned = async (apps: Sections) =>
        planOf("home", (await runProgram({ ...ownCluster, apps })).registrations);
      const wiki = app("wiki");
      const found = difference(await planned({ wiki }), await planned({ blog: app("blog"), wiki }));
      const text = renderDifference(found, "main", true);
      assert.match(text, /\+ spec\.egress\[\d+\]: .*"blog"/);
      assert.match(text, /^~ Command pi-2-unused-folders: as Command pi-1-unused-folders$/m);
      assert.ok(resourceLines(found).length < 80, text);
    });
  });

  it("fits into a comment, and no code in it gets out of its block", () => {
    const many = Array.from({ length: 400 }, (_, index) =>
      resource(`config-${index}`, "kubernetes:core/v1:ConfigMap", {
        data: { text: "```\n</details>\n".repeat(20) },
      }),
    );
    const text = renderMarkdown(difference(plan(), plan(...many)), "main");
    assert.ok(text.length < 65_536, String(text.length));
    assert.match(text, /… and \d+ more/);
    assert.match(text, /\n````yaml\n/);
    assert.equal(
      text.match(/<\/details>$/gm)?.length,
      1 + (text.match(/^ +<\/details>$/gm)?.length ?? 0),
    );
  });

  it("shows no secret, and does not tell one value of it from another", async () => {
    const canaries = ["c4n4ry-one", "c4n4ry-two"] as const;
    const plans: Plan[] = [];
    for (const [index, canary] of canaries.entries()) {
      const cluster = { ...existingCluster.cluster, timeZone: `Etc/GMT+${index}` };
      const sections: Sections = { ...existingCluster, cluster };
      const { registrations } = await runProgram(sections, {
        secrets: { radarrApiKey: canary, kubeconfig: kubeconfig(canary) },
        outputs: plausibleOutputs,
      });
      plans.push(planOf("home", registrations));
    }
    const [before, after] = plans;
    assert.ok(before && after);
    const found = difference(before, after);
    const text =
      renderMarkdown(found, "main") + renderDifference(found, "x", true) + JSON.stringify(found);
    assert.match(text, /Etc\/GMT\+1/);
    assert.doesNotMatch(text, /c4n4ry/);
    assert.ok(!text.includes(Buffer.from("c4n4ry-one").toString("base64").slice(0, 12)));
  });
});

describe("operations/plan/against", () => {
  it("finds no change that comes only from the folder in which a plan is made", async () => {
    const ops = { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } };
    const apps = { wiki: { image: "acme/wiki:1", volumes: { "/data": { size: "1Gi" } } } };
    const planned = async () =>
      planOf("home", (await runProgram({ ...existingCluster, ops, apps })).registrations);
    const [here, folder] = [await planned(), process.cwd()];
    assert.ok(here.resources.some(({ name }) => name === "backup-before-destroy"));
    process.chdir(join(projectDirectory, "test"));
    const elsewhere = await planned().finally(() => {
      process.chdir(folder);
    });
    assert.deepEqual(
      difference(elsewhere, here).changed.map(({ properties }) => properties),
      [],
    );
  });

  it("refuses what is no revision", async () => {
    await assert.rejects(
      planAt("local", "--output=x", projectDirectory),
      /--output=x is no revision of this repository/,
    );
  });
});
