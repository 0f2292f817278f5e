import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { images } from "../catalogue/images";
import { cached, folderFor } from "./cache";
import { buildGoModule, builtPrograms, type GoModule } from "./goModules";

const path = "github.com/coredns/coredns";

/** The plugins of k3s's Corefile, and `template` for the lab. Most others need a cloud's SDK. */
const plugins =
  "errors health ready kubernetes hosts metrics cache loop reload loadbalance forward template";

const imports = plugins.split(" ").map((plugin) => `import _ "${path}/plugin/${plugin}"\n`);

const coreDns: GoModule<"coredns"> = {
  path,
  version: `v${images.coreDns.tag}`,
  programs: ["coredns"],
  isProgram: true,
  // CoreDNS generates this file from its list of plugins.
  files: { "core/plugin/zplugin.go": `package plugin\n${imports.join("")}` },
};

export const coreDnsFolder = (): string => folderFor("hosts/coredns", coreDns);

/** Builds CoreDNS into a folder that lab hosts see. */
export function buildCoreDns(): Promise<string> {
  return cached(coreDnsFolder(), async (folder) => {
    await buildGoModule(coreDns, () => undefined);
    const built = builtPrograms(coreDns);
    if (built === undefined) throw new Error(`${path} is not in the cache after its build`);
    copyFileSync(built.coredns, join(folder, "coredns"));
  });
}
