import assert from "node:assert/strict";
import { problemLine } from "../../../config/problems/problems";
import { neighboursOf, sharedExportProblems } from "../../../config/read/neighbours";
import { stackTextFrom, type Ask } from "../../../operations/init/stackText";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { withFiles, writeFiles } from "../../support/files";

const including = (more = "") => `config:\n  bramble:include: [shared.yaml]\n${more}`;

const files = {
  "shared.yaml": "storage: { nfs: { server: nas.lan, path: /export } }\n",
  "Pulumi.production.yaml": including(),
  "Pulumi.local.yaml": "config:\n  bramble:hosts: [{ nmae: pi-1 }]\n",
};

describe("two stacks of a folder", () => {
  const refusals = (staging: string, more = {}) =>
    withFiles({ ...files, ...more, "Pulumi.staging.yaml": staging }, (folder) =>
      sharedExportProblems(readStackConfig("staging", folder), "staging", folder).map(problemLine),
    );

  it("are refused on one NFS export, however it is written", async () => {
    for (const nfs of ["{}", "{ server: NAS.lan, path: /export/ }"])
      assert.deepEqual(await refusals(including(`  bramble:storage: { nfs: ${nfs} }\n`)), [
        "bramble:storage.nfs.path: the stack production has nas.lan:/export too, so both would write to the same volumes: give the newer stack a path of its own",
      ]);
    for (const nfs of ["{ path: /export/staging }", "{ server: other.lan }"])
      assert.deepEqual(await refusals(including(`  bramble:storage: { nfs: ${nfs} }\n`)), []);
  });

  it("are also refused if the other has a mistake, unless it is seen to have another export", async () => {
    const beside = async (production: string) =>
      (await refusals(including(), { "Pulumi.production.yaml": production })).join();
    assert.match(await beside(including("  bramble:k3s: { typo: 1 }\n")), /production has nas/);
    for (const text of ["config: [", including("  bramble:storage: { nfs: { typo: 1 } }\n")])
      assert.match(await beside(text), /production may have nas.lan:\/export too, but its files/);
  });

  for (const subnet of ["192.168.1.0/24", "192.168.1.0/26"])
    it(`get no address and no domain twice from init, in ${subnet}`, () =>
      withFiles({}, async (folder) => {
        const network = { subnet, gateway: "192.168.1.1", address: "192.168.1.17" };
        const enter: Ask = (_question, fallback, form) => Promise.resolve(form.parse(fallback));
        const used: string[] = [];
        for (const name of ["production", "staging", "test"]) {
          const others = neighboursOf(name, folder);
          const text = await stackTextFrom(enter, name, network, undefined, others);
          writeFiles(folder, { [`Pulumi.${name}.yaml`]: text });
          const { hosts, k3s, network: own } = readStackConfig(name, folder);
          used.push(...hosts.map(({ address }) => address), k3s.virtualIp ?? "");
          used.push(own.domain, own.ingressAddress ?? "");
        }
        assert.equal(new Set(used).size, 3 * 7, used.join(" "));
      }));
});
