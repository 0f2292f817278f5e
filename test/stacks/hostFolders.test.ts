import assert from "node:assert/strict";
import { withoutLink } from "../../config/hostFolders";
import type { Registration } from "../../operations/lib/program/inProcess";
import {
  existingCluster,
  find,
  kubeconfig,
  needsOf,
  ownCluster,
  plausibleOutputs,
  runProgram,
} from "../support/program";

const scans = (hostPath: string) => ({
  image: "acme/scans:1",
  node: "pi-2",
  volumes: {
    "/scans": { hostPath, subPath: "in", backup: false },
    "/etc/localtime": { hostPath: "/etc/localtime", type: "File", readOnly: true },
  },
});

const media = {
  podSecurity: "privileged",
  volumes: { "/disk": { hostPath: "/mnt/library", node: "pi-2" } },
  folders: { movies: "/disk/Films", downloads: "/disk/Downloads" },
};

async function planned(hostPath: string) {
  const sections = { ...ownCluster, media, apps: { scans: scans(hostPath) } };
  return (await runProgram(sections, { outputs: plausibleOutputs })).registrations;
}

/** The folders of hosts that the apps and their jobs mount. */
function hostPaths(registrations: readonly Registration[]): string[] {
  const ofApps = registrations.filter(({ urn }) => /:(OwnApps|MediaStack)\$/.test(urn));
  const text = JSON.stringify(ofApps.map(({ shown }) => shown));
  const found = text.matchAll(/"hostPath":\{"path":"([^"]+)"/g);
  return [...new Set([...found].map(([, path = ""]) => path))];
}

describe("the folders of hosts that apps mount", () => {
  let registrations: readonly Registration[];

  before(async () => {
    registrations = await planned("/mnt/usb");
  });

  it("are reached through links, which their host gets first", () => {
    const paths = hostPaths(registrations).filter((path) => path !== "/etc/localtime");
    assert.deepEqual(paths.map(withoutLink).sort(), ["/mnt/library", "/mnt/usb/in"]);
    const command = JSON.stringify(find(registrations, "pi-2-links").shown);
    for (const path of paths)
      assert.ok(command.includes(` --${path.split("/")[5] ?? ""} ${withoutLink(path)}`), path);
    assert.doesNotMatch(command, /localtime/);
    assert.ok(needsOf(registrations, "cluster").has("pi-2-links"));
  });

  it("stay open to the version of an earlier release, to which a failed update goes back", () => {
    const policies = registrations.filter(({ type }) => type.endsWith("AdmissionPolicy"));
    assert.match(JSON.stringify(policies.map(({ shown }) => shown)), /"hostPath=\/mnt\/usb\/in\\"/);
  });

  it("change without any other command on a host", async () => {
    const commands = (all: readonly Registration[]) =>
      all.filter(({ type }) => type === "command:remote:Command");
    const before = new Set(commands(registrations).map(({ shown }) => JSON.stringify(shown)));
    const changed = commands(await planned("/mnt/ssd")).filter(
      ({ shown }) => !before.has(JSON.stringify(shown)),
    );
    assert.deepEqual(
      changed.map(({ name }) => name),
      ["pi-2-links"],
    );
  });

  it("keep their own path on an existing cluster, whose hosts have no links", async () => {
    const sections = { ...existingCluster, media, apps: { scans: scans("/mnt/usb") } };
    const { registrations: all } = await runProgram(sections, {
      secrets: { kubeconfig: kubeconfig("key") },
      outputs: plausibleOutputs,
    });
    assert.deepEqual(hostPaths(all).sort(), ["/etc/localtime", "/mnt/library", "/mnt/usb/in"]);
  });
});
