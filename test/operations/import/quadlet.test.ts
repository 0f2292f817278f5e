import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { readQuadlet } from "../../../operations/import/quadlet/read";

type Files = Readonly<Record<string, string>>;

const unit = (...lines: readonly string[]) =>
  ["[Container]", "Image=example.com/app:1", ...lines, ""].join("\n");

describe("the reader of Quadlet units", () => {
  let [home, folder] = ["", ""];
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), "quadlet-"));
    folder = join(home, ".config/containers/systemd");
  });
  afterEach(() => {
    rmSync(home, { recursive: true });
  });

  /** Writes the files, and passes the first to the reader. */
  function read(files: Files, named = Object.keys(files).slice(0, 1)) {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    const project = readQuadlet(named.map((name) => join(folder, name)));
    const of = (key: string) =>
      Object.fromEntries(project.services.map(({ name, values }) => [name, values[key]]));
    return { ...project, of };
  }
  const valueOf = (key: string, ...lines: readonly string[]) =>
    read({ "app.container": unit(...lines) }).of(key)["app"];

  it("writes keys in the long form of Compose, and knows their lines", () => {
    const { services, notes, secrets } = read({
      "app.container": unit(
        "PublishPort=[::1]:8080:80",
        "PublishPort=127.0.0.1::53-54/udp",
        "Volume=./conf:/etc/app/:ro,Z",
        "Mount=type=volume,src=notes,dst=/data,subpath=/a",
        "AddCapability=cap_net_admin NET_RAW",
        "AddDevice=-/dev/ttyUSB0:/dev/zigbee:rw",
        "User=1000",
        "Group=100",
        "Timezone=Europe/Kiev",
        "Secret=tls,mode=0400",
        "Secret=admin,type=env,target=TOKEN",
        "AutoUpdate=registry",
        "PodmanArgs=-it --privileged -m 1g --shm-size=64m -eA=b --sysctl a.b=1",
      ),
    });
    assert.deepEqual(services[0]?.values, {
      image: "example.com/app:1",
      container_name: "systemd-app",
      ports: [
        { host_ip: "::1", target: 80, published: "8080", protocol: "tcp" },
        { host_ip: "127.0.0.1", target: 53, protocol: "udp" },
        { host_ip: "127.0.0.1", target: 54, protocol: "udp" },
      ],
      volumes: [
        { type: "bind", source: join(folder, "conf"), target: "/etc/app", read_only: true },
        { type: "volume", source: "notes", target: "/data", volume: { subpath: "a" } },
      ],
      cap_add: ["NET_ADMIN", "NET_RAW"],
      devices: [{ source: "/dev/ttyUSB0", target: "/dev/zigbee" }],
      user: "1000:100",
      environment: { TZ: "Europe/Kyiv", A: "b" },
      secrets: [{ source: "tls", target: "/run/secrets/tls", mode: "0400" }],
      "x-secret-environment": { TOKEN: "admin" },
      privileged: true,
      mem_limit: "1073741824",
      shm_size: "67108864",
      sysctls: { "a.b": "1" },
    });
    assert.deepEqual(secrets["admin"], { name: "admin", external: true });
    assert.deepEqual(notes, []);
    assert.deepEqual(["devices", "cap_add", "mem_limit", "expose"].map(services[0].at), [
      "app.container:8 app.AddDevice",
      "app.container:7 app.AddCapability",
      "app.container:15 app.PodmanArgs -m",
      "app.container app.expose",
    ]);
  });

  it("follows continuations, comments, escapes and resets, also as Windows saves them", () => {
    const text = unit(
      "Environment=GONE=1",
      "Environment=",
      String.raw`Environment = A="a b" 'B=c\td' C=\x41\s\101 ` + "\\",
      "; a comment",
      "  D=x\\",
      "  y#z",
    );
    for (const saved of [text, `\uFEFF${text.replaceAll("\n", "\r\n")}`]) {
      assert.deepEqual(read({ "app.container": saved }).of("environment"), {
        app: { A: "a b", B: "c\td", C: "A A", D: "xy#z" },
      });
    }
  });

  it("takes the rest of a line of an EnvironmentFile as it is, and Environment over it", () => {
    const { of } = read({
      "app.container": unit("Environment=C=unit", "EnvironmentFile=%N.env %h/more.env"),
      "app.env": '# note\r\n A=made$up #11 \r\nB="%h"\r\nC=file\r\n',
      "../../../more.env": "D=${A}",
    });
    assert.deepEqual(of("environment"), {
      app: { A: "made$up #11 ", B: '"%h"', C: "unit", D: "${A}" },
    });
  });

  it("replaces specifiers and the variables of [Service] as systemd does", () => {
    const { of, variables, notes } = read({
      "app.container": unit(
        "Exec=%n 5%% $WORDS ${WORDS} a$WORDS $$B ${B:-x} ${B} a${NONE}",
        "[Service]",
        'Environment="WORDS=a b" B=unit',
        "EnvironmentFile=%h/service.env",
      ),
      "../../../service.env": '#B=no\nB="x \\"y\\""\\\nz \n',
    });
    assert.deepEqual(of("command"), {
      app: ["app.service", "5%", "a", "b", "a b", "a$WORDS", "$B", "${B:-x}", 'x "y"z', "a"],
    });
    assert.deepEqual(variables, { WORDS: "a b", B: 'x "y"z' });
    assert.match(notes.join("\n"), /^app\.container:3 app\.Exec: NONE is empty[^\n]*$/);
  });

  it("merges drop-in files by name, and reads instances of templates", () => {
    const template = unit("Environment=WHO=%p/%i");
    const { of, notes } = read(
      {
        "my-app@.container": template,
        "my-app@blue.container": template,
        "other@.container": template,
        "container.d/10.conf": "[Container]\nEnvironment=HIDDEN=1",
        "my-.container.d/20.conf": "[Container]\nEnvironment=A=20",
        "my-app@.container.d/10.conf": "[Container]\nEnvironment=A=10 B=10",
      },
      ["."],
    );
    assert.deepEqual(of("environment"), {
      "my-app-blue": { WHO: "my-app/blue", A: "20", B: "10" },
    });
    assert.deepEqual(of("container_name"), { "my-app-blue": "systemd-my-app_blue" });
    assert.match(notes.join("\n"), /^other@\.container: is a template[^\n]*$/);
  });

  it("reads commands as Podman does", () => {
    for (const [written, test] of [
      ["curl -f localhost || exit 1", ["CMD-SHELL", "curl -f localhost || exit 1"]],
      ['["ping", "a b"]', ["CMD", "ping", "a b"]],
      ["CMD ping  a", ["CMD", "ping", "a"]],
      ["CMD-SHELL ping a", ["CMD-SHELL", "ping a"]],
      ["none", ["NONE"]],
    ] as const) {
      assert.deepEqual(valueOf("healthcheck", `HealthCmd=${written}`), { test });
    }
    assert.deepEqual(valueOf("entrypoint", 'Entrypoint=["sh", "-c"]'), ["sh", "-c"]);
    assert.deepEqual(valueOf("entrypoint", "Entrypoint=/my app"), ["/my app"]);
    assert.deepEqual(valueOf("entrypoint", "Entrypoint="), []);
    assert.deepEqual(valueOf("command", "Exec=old", 'Exec=--save ""'), ["--save", ""]);
  });

  it("reads the units that a named one refers to, and no others", () => {
    const { of, volumes, networks } = read({
      "app.container": unit(
        "Image=app.image",
        "Volume=films.volume:/films",
        "Volume=films:/other",
        "Network=back.network:alias=api",
        "Network=podman",
        "[Unit]",
        "After=network-online.target db.service setup.container",
      ),
      "app.image": "[Image]\nImage=example.com/app:2",
      "films.volume": "[Volume]\nType=nfs\nDevice=:/films\nOptions=addr=nas,ro",
      "back.network": "[Network]\nInternal=true",
      "db.container": unit("ContainerName=store", "Network=systemd-back"),
      "setup.container": unit("Network=vpn.container", "[Service]", "Type=oneshot"),
      "vpn.container": unit("Network=host"),
      "unrelated.container": "broken",
    });
    assert.equal(of("image")["app"], "example.com/app:2");
    assert.deepEqual(volumes, {
      films: {
        name: "systemd-films",
        driver_opts: { type: "nfs", device: ":/films", o: "addr=nas,ro" },
      },
      "films-volume": { name: "films" },
    });
    assert.deepEqual(networks["back"], { name: "systemd-back", internal: true });
    assert.deepEqual(of("networks"), {
      app: { back: { aliases: ["systemd-app", "api"] }, podman: {} },
      db: { back: { aliases: ["store"] } },
      setup: undefined,
      vpn: undefined,
    });
    assert.equal(of("network_mode")["setup"], "service:vpn");
    assert.equal(of("network_mode")["vpn"], "host");
    assert.deepEqual(of("depends_on")["app"], {
      db: { condition: "service_started", required: true },
      setup: { condition: "service_completed_successfully", required: true },
    });
  });

  it("gives the network of a pod to the member that serves it, unless that has its own", () => {
    const { of } = read({
      "wiki.pod": "[Pod]\nPodName=pages\nPublishPort=8080:80\nNetwork=lan\nVolume=/srv:/srv",
      "db.container": unit("Pod=wiki.pod", "Image=docker.io/postgres:17", "ContainerName=store"),
      "fetcher.container": unit("Pod=wiki.pod", "Network=vpn.container"),
      "php.container": unit("Pod=wiki.pod", "Environment=DB=store:5432"),
      "vpn.container": unit(),
    });
    assert.deepEqual(of("network_mode"), {
      db: "service:php",
      fetcher: "service:vpn",
      php: undefined,
      vpn: undefined,
    });
    assert.deepEqual(of("ports")["php"], [{ target: 80, published: "8080", protocol: "tcp" }]);
    assert.deepEqual(of("networks")["php"], { lan: { aliases: ["systemd-php", "pages"] } });
    assert.deepEqual(of("extra_hosts")["php"], ["store=127.0.0.1"]);
    assert.deepEqual(of("volumes")["db"], [{ type: "bind", source: "/srv", target: "/srv" }]);
  });

  it("reports what it does not carry over, without its value", () => {
    const { notes } = read({
      "app.container": unit(
        "Mask=/hush",
        "PodmanArgs=--creds me:hush",
        "Environment=A=a hush B=%zhush",
        "Mount=type=image,source=hush,destination=/a",
        "Network=lan.network",
        "[Service]",
        "ExecStartPre=/bin/hush",
      ),
      "lan.network": "[Network]\nOptions=no_default_route=1",
    });
    assert.deepEqual(notes.map((note) => note.split(": ")[0]).sort(), [
      "app.container:3 app.Mask",
      "app.container:4 app.PodmanArgs --creds",
      "app.container:5 app.Environment",
      "app.container:5 app.Environment",
      "app.container:6 app.Mount",
      "app.container:9 app.ExecStartPre",
      "lan.network:2 lan.Options",
    ]);
    assert.doesNotMatch(notes.join(), /hush/);
  });

  it("refuses what Podman would not start", () => {
    for (const [line, message] of [
      ["EnvironmentFile=app.env", /app\.container:3 .*app\.env is missing/],
      ["Network=back.network", /app\.container:3 .*back\.network is missing/],
      ["Pod=site.pod", /site\.pod is missing/],
      ["PublishPort=80:70000", /"80:70000" is no port/],
      ["Volume=~/data:/data", /~\/data is no volume/],
      ["Image=", /names no image/],
      ["a forgotten line", /app\.container:3 is not Key=value/],
    ] as const) {
      assert.throws(() => valueOf("image", line), message);
    }
    assert.throws(() => read({ "app.CONTAINER": unit() }), /has no unit/);
  });

  it("returns any words as they were before they were escaped", async () => {
    const marks = fc.constantFrom(...Array.from("\"'\\$%{}#; \t\n=ahnx0é"));
    const escaped = (word: string) =>
      JSON.stringify(word).replaceAll(/[$%]/g, (mark) => mark + mark);
    const words = fc.array(fc.string({ unit: marks }), { minLength: 1 });
    const between = fc.constantFrom(" ", "\t ", " \\\n  ", " \\\r\n# note\n");
    await fc.assert(
      fc.property(words, between, (given, space) => {
        assert.deepEqual(valueOf("command", `Exec=${given.map(escaped).join(space)}`), given);
      }),
      { seed: 29 },
    );
  });
});
