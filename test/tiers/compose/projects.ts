import * as fc from "fast-check";

/** Files by their paths. */
export type Tree = Record<string, string>;

const oneOf = fc.constantFrom;
const some = (...entries: string[]) =>
  fc.shuffledSubarray(entries, { minLength: 1, maxLength: Math.min(3, entries.length) });
const listOf = (...entries: string[]) => some(...entries).map((chosen) => `[${chosen.join(", ")}]`);
/** A list with at most one entry of each group, since those of a group have the same target. */
const mountsOf = (...groups: string[][]) =>
  fc.tuple(...groups.map((group) => oneOf(...group))).chain((entries) => listOf(...entries));
const mapOf = (...entries: string[]) => some(...entries).map((chosen) => `{${chosen.join(", ")}}`);
const quoted = (...texts: string[]) => texts.map((text) => JSON.stringify(text));

const pairs = fc.oneof(
  listOf(...quoted("A=1", "A=a=b", "B=", "SET", "UNSET", "INNER", "C=${SET}", "D=${INNER:-none}")),
  mapOf(
    "A: 1.10",
    "B: 022",
    "C: True",
    "SET: ",
    "INNER: ",
    "D: yes",
    "E: 123456789012345678",
    "F: 1e6",
    "G: 0x1F",
  ),
);

const keys: Record<string, fc.Arbitrary<string>> = {
  environment: pairs,
  labels: pairs,
  sysctls: fc.oneof(listOf("net.a=1", "net.b=2"), mapOf("net.a: 0", "net.c: x")),
  env_file: oneOf(
    "a.env",
    "[b.env, a.env]",
    "[{path: b.env, format: raw}]",
    "[{path: none.env, required: false}]",
  ),
  label_file: oneOf("a.env", "[b.env]"),
  command: oneOf("run --as 'a b' \"$SET\"", "[a, '${EMPTY:-b}']", "''", "[]", "null", "a && b"),
  entrypoint: oneOf("/bin/sh -c", "[/init]", "null"),
  ports: listOf(
    "80",
    ...quoted(
      "8080:80",
      "53:53/udp",
      "127.0.0.1:8080:80",
      "[::1]:81:80",
      "9-11:9-11",
      "90-99:80",
      "127.0.0.1::5",
      "${PORT}:80/TCP",
    ),
    '{target: 80, published: "8080", name: web}',
    "{target: '443', published: 443, mode: host, protocol: udp}",
  ),
  volumes: mountsOf(
    quoted("./data:/data", "../up/:/data/:ro", "kept:/data"),
    quoted("~/m:/m:z,rshared", "far:/m:Z", "/m"),
    quoted("/etc/x:/x:rw", ".:/x"),
    ["kept:/k:nocopy", "{type: volume, source: kept, target: /k, volume: {subpath: a}}"],
    ["{type: bind, source: here, target: /y/, read_only: 'true', bind: {create_host_path: false}}"],
    ["{type: tmpfs, target: /t, tmpfs: {size: 1.5m, mode: 01777}}"],
  ),
  devices: mountsOf(["/dev/dri"], quoted("/dev/a:/dev/b", "/dev/c:/dev/b:r"), [
    "{source: /dev/d, target: /dev/d}",
  ]),
  secrets: mountsOf(
    ["key"],
    ["token", "{source: token, mode: '400'}"],
    ["{source: key, target: other, mode: 0440, uid: '1'}"],
  ),
  configs: mountsOf(
    ["conf"],
    ["{source: conf, target: /etc/conf}", "{source: inline, target: /etc/conf, mode: 0o755}"],
  ),
  networks: fc.oneof(
    listOf("front", "back", "default"),
    mapOf("front: {aliases: [a, b]}", "back: {priority: 5}", "default: "),
  ),
  depends_on: oneOf(
    "[db]",
    "{db: {condition: service_healthy}}",
    "{db: {condition: service_started, restart: true, required: false}}",
  ),
  links: oneOf("[db]", "['db:sql']"),
  volumes_from: oneOf("['db:ro']", "['container:other']"),
  pid: oneOf("host", "service:db"),
  extra_hosts: fc.oneof(
    listOf(...quoted("a:10.0.0.1", "a=10.0.0.2", "b:::1", "c=[::2]")),
    mapOf("a: 10.0.0.2", "d: [10.0.0.3, '::3']"),
  ),
  healthcheck: mapOf(
    "test: curl -f $$HOST",
    "interval: 90s",
    "timeout: 1500ms",
    "start_period: 1d1m",
    "start_interval: 0.5s",
    "retries: '3'",
    "disable: true",
  ),
  deploy: oneOf(
    "{resources: {reservations: {memory: 64M}}}",
    "{replicas: 0, labels: [a=b]}",
    "{resources: {limits: {cpus: '0.1', memory: 1.5gb}}}",
    "{resources: {reservations: {devices: [{capabilities: [gpu]}]}}}",
  ),
  logging: oneOf("{driver: local, options: {a: 1}}", "{options: {b: x}}", "{driver: none}"),
  build: oneOf(".", "{context: ./app, dockerfile: Other}", "{target: last}"),
  ulimits: oneOf("{nofile: 5}", "{nofile: {soft: 1, hard: '2'}}", "{memlock: -1}"),
  tmpfs: oneOf("/run", "[/tmp, '/cache:size=1m']"),
  dns: oneOf("10.0.0.1", "[10.0.0.2, 10.0.0.1]", "['${EMPTY}']"),
  cap_add: listOf("NET_ADMIN", "SYS_TIME"),
  expose: listOf("80", "'81'", "53/udp"),
  group_add: listOf("44", "video"),
  shm_size: oneOf("128mb", "1G", "1024", "'2 KiB'"),
  stop_grace_period: oneOf("1m", "0s", "2h30m"),
  privileged: oneOf("true", "false", "'${UNSET:-yes}'"),
  init: oneOf("true", "'false'"),
  user: oneOf("'1000:1000'", "'${EMPTY}'", "${COMPOSE_PROJECT_NAME}"),
  "x-mine": oneOf("1"),
};

const tags = fc.oneof({ weight: 8, arbitrary: oneOf("") }, oneOf("!reset ", "!override "));

/** Some keys of a service, as indented lines. */
const body = (mayTag: boolean, indent = "    ") =>
  fc
    .tuple(
      ...Object.entries(keys).map(([key, values]) =>
        fc.tuple(fc.boolean(), tags, values).map(([isThere, tag, value]) => {
          // A tag makes a text of any other plain value.
          const fits = mayTag && (tag === "!reset " || /^[[{]/.test(value));
          return isThere ? `${indent}${key}: ${fits ? tag : ""}${value}\n` : "";
        }),
      ),
    )
    .map((lines) => lines.join(""));

const resources = `
networks:
  front: {labels: [a=b]}
  back: {internal: true, driver_opts: {mtu: 1400}}
  unused:
volumes:
  kept: {driver: local, driver_opts: {o: bind, type: none, device: ./disk}}
  far: {external: {name: elsewhere}}
secrets:
  key: {file: ./key.txt}
  token: {environment: SET}
configs:
  conf: {file: ~/conf}
  inline: {content: "a $SET"}
`;

const envFiles = (folder: string): Tree => ({
  [`${folder}/a.env`]: `A=from ${folder}\nH="$SET \${B:-} \${INNER-}"\nUNSET=file\n`,
  [`${folder}/b.env`]: `A='b' # c\nI=$H\nSET\n`,
});

/** A project in `My App` with anchors, an override, `extends`, `include` and a profile. */
export const project: fc.Arbitrary<Tree> = fc
  .record({
    name: oneOf("", "name: shop\n", "name: ${SET}_x\n"),
    variables: oneOf(
      "",
      "COMPOSE_PROFILES=other,debug\n",
      "COMPOSE_PROJECT_NAME=given\n",
      "COMPOSE_PROFILES=*\n",
    ),
    anchor: body(false, "  "),
    plain: fc.array(body(false), { minLength: 4, maxLength: 4 }),
    tagged: fc.array(body(true), { minLength: 6, maxLength: 6 }),
  })
  .map(
    ({ name, variables, anchor, plain: [web = "", base = "", part = "", merged = ""], tagged }) => {
      const [near = "", far = "", over = "", overFar = "", overPart = "", local = ""] = tagged;
      return {
        "My App/.env": `SET=value\nEMPTY=\nPORT=8080\n${variables}`,
        "My App/compose.yaml": `${name}include: [../part/compose.yaml]
x-common: &common
  image: common:1
${anchor}x-first: &first {image: first:1, restart: always}
services:
  db: {image: "db:\${TAG:-1}"}
  vpn: {image: vpn, network_mode: "service:db"}
  debug: {image: debug, profiles: [debug]}
  web:
    image: web:1
${web}  merged:
    <<: [*first, *common]
${merged}  near:
    extends: web
${near}  far:
    extends: {file: ../base/base.yaml, service: base}
${far}  local:
    restart: "no"
${local}${resources}`,
        "My App/compose.override.yaml": `services:
  web:
    image: web:2
${over}  far:
    restart: always
${overFar}  part:
    restart: always
${overPart}networks:
  front: {labels: {c: d}, name: edge}
`,
        "base/base.yaml": `services:\n  root:\n    image: root\n    volumes: [./root:/root]\n    environment: [A=root]\n  base:\n    extends: {service: root}\n${base}`,
        "part/.env": "INNER=inner\nSET=hidden\n",
        "part/compose.yaml": `services:\n  part:\n    image: part:$INNER\n${part}  local:\n    image: local\n${base}`,
        ...envFiles("My App"),
        ...envFiles("base"),
        ...envFiles("part"),
      };
    },
  );

const textOf = (...parts: string[]) =>
  fc.array(oneOf(...parts), { minLength: 1, maxLength: 8 }).map((chosen) => chosen.join(""));

const operators = ["-", ":-", "+", ":+", "?", ":?"];

/** A text with variables, which may be wrong. */
export const template = textOf(
  ...["SET", "EMPTY", "UNSET"].flatMap((name) => [
    `$${name}`,
    `\${${name}}`,
    ...operators.map((one) => `\${${name}${one}`),
  ]),
  ...Array<string>(20).fill("}"),
  ...["$", "$$", "${", "{", "{}", "a", "1", " ", "-", ":", "\n", "é"],
);

/** A value in a file of variables, which may be wrong. */
export const assignment = fc
  .tuple(
    oneOf("", "export ", "  "),
    oneOf("=", "=", " = ", ": "),
    oneOf("", "'", '"'),
    textOf(
      "a",
      " ",
      "#",
      " #",
      "=",
      "$",
      "$$",
      "$SET",
      "${UNSET:-b}",
      "\\",
      "\\\\",
      "\\n",
      "\\$",
      "\\0101",
      "\\0",
      "\\c",
      '\\"',
      "\\'",
      "'",
      '"',
      "\t",
      "\n",
      "é",
    ),
    oneOf("", " ", " # c"),
  )
  .map(([start, sign, quote, value, end]) => `${start}NAME${sign}${quote}${value}${quote}${end}\n`);

/** A command in one text, which may be wrong. */
export const command = textOf(
  ...[
    "a",
    "b",
    "2",
    " ",
    " ",
    " ",
    "\n",
    "\t",
    "'",
    '"',
    "''",
    "'c d'",
    '"e\\"f"',
    "\\",
    "\\n",
    "\\ ",
    "#",
    "é",
  ],
  ...["`g h`", "$(i j)", "$", "(", ")", ";", "&&", ">", "|"],
);
