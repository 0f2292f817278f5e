import assert from "node:assert/strict";
import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { program } from "../../cli/program";
import { rows } from "../support/stateRows";

const leaves = ({ commands }: CommandUnknownOpts): string[] =>
  commands.flatMap((one) =>
    one.commands.length === 0 ? one.name() : leaves(one).map((rest) => `${one.name()} ${rest}`),
  );

describe("the table of ordinary states", () => {
  it("has a row for every command, and for nothing else", () => {
    const commands = leaves(program);
    const named = Object.keys(rows).map(
      (line) => commands.find((command) => `${line} `.startsWith(`${command} `)) ?? line,
    );
    assert.deepEqual([...new Set(named)].sort(), commands.sort());
  });
});
