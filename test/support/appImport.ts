import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse, stringify } from "yaml";
import { type ImportAppsOptions, importApps } from "../../operations/import/import";
import type { Row } from "../../operations/import/translate/row";
import { type FakeStack, withFakeStack } from "./fakePulumi";

type Files = Readonly<Record<string, string>>;
type Options = Partial<ImportAppsOptions>;

const sections = {
  hosts: [{ name: "pi-1", address: "192.0.2.11", role: "server" }],
  network: {
    domain: "home.example.com",
    pools: [{ name: "services", addresses: ["192.0.2.150-192.0.2.152"] }],
    ingressAddress: "192.0.2.152",
  },
  media: { enabled: false },
} as const;

export const withStack = <T>(work: (fake: FakeStack) => Promise<T>, secrets = {}) =>
  withFakeStack(work, secrets, sections);

export const stackText = ({ directory }: FakeStack) =>
  readFileSync(join(directory, "Pulumi.home.yaml"), "utf8");

/** Writes files, and returns the Compose files and units among them. */
export function written(files: Files, { directory }: FakeStack): string[] {
  return Object.entries(files).flatMap(([name, text]) => {
    const path = join(directory, name.includes("/") ? "" : "shop", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return /compose\.yaml$|\.container$/.test(name) ? path : [];
  });
}

export async function imported(given: Files | string, fake: FakeStack, options: Options = {}) {
  const files = written(typeof given === "string" ? { "compose.yaml": given } : given, fake);
  const usual = { replace: false, yes: true, offline: true };
  assert.equal(await importApps({ ...fake.target, files, ...usual, ...options }), 0);
  const { config } = parse(stackText(fake)) as { config: Record<string, Record<string, Row>> };
  const apps = config["bramble:apps"] ?? {};
  return {
    apps,
    app: (name: string) =>
      apps[name] ?? assert.fail(`${name} is not in ${Object.keys(apps).join()}`),
    keys: Object.keys(config),
    printed: fake.printed(),
    /** Everything that anybody could read. */
    visible: fake.printed() + fake.calls() + stackText(fake),
    secrets: fake.secrets(),
  };
}

export const importing = (files: Files | string, ...answers: string[]) =>
  withStack((fake) => imported(files, fake, { answers }));

export const fixtures = join(__dirname, "../fixtures/import");

export const fixture = (name: string, options: Options = {}) =>
  withStack((fake) => imported({}, fake, { files: [join(fixtures, name)], ...options }));

/** The notes that come first. */
export const blockers = (printed: string) => /^May stop.*\n( {2}.*\n)*/m.exec(printed)?.[0] ?? "";

export const refused = (files: Files | string, message: RegExp, ...answers: string[]) =>
  withStack(async (fake) => {
    const before = stackText(fake);
    await assert.rejects(imported(files, fake, { answers }), message);
    assert.equal(stackText(fake), before);
  });

export const compose = (services: object, more: object = {}) => stringify({ services, ...more });

/** Compares only the keys that are named. */
export function has(row: object | undefined, wanted: Record<string, unknown>): void {
  const found = new Map(Object.entries(row ?? {}));
  assert.deepEqual(
    Object.fromEntries(Object.keys(wanted).map((key) => [key, found.get(key)])),
    wanted,
  );
}
