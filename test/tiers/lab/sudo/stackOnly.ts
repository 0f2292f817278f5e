import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { labFolder, stackFolder } from "../../../../lab/folders";
import { writeValues } from "../../../../lab/pulumi/stack";
import { asRoot } from "../../../../lab/sudo";
import { placeStack } from "../../../../lab/userFiles";
import { runMain } from "../../../../operations/lib/terminal";

// The steps of `lab up` that make a stack file, without any host. As a command under `lab run` may, it
// also writes a file to the clone, from its standard input and a variable, and one to each named folder.
runMain(([lab = "", ...folders]) =>
  asRoot(lab, () => {
    mkdirSync(labFolder(lab), { recursive: true, mode: 0o700 });
    placeStack(lab);
    writeValues({ folder: stackFolder(lab), name: "local" }, { config: {}, secretKeys: [] });
    const text = `${readFileSync(0, "utf8")} ${process.env["BRAMBLE_WORD"] ?? ""}\n`;
    writeFileSync("written", text, { mode: 0o600 });
    for (const folder of folders) {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      writeFileSync(`${folder}/download`, text, { mode: 0o600 });
    }
    return Promise.resolve(0);
  }),
);
