import type { LabImage } from "../../../../../lab/images/layers";

// Users, paths, ports and variables are those of the makers' Dockerfiles.

const path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

const miniflux = (tag: "2.3.5" | "2.3.6"): LabImage => ({
  replaces: { repository: "docker.io/miniflux/miniflux", tag },
  layers: ["homelab", `miniflux-${tag}`],
  entrypoint: [],
  config: {
    Cmd: ["/usr/bin/miniflux"],
    User: "65534",
    Env: [path, "LISTEN_ADDR=0.0.0.0:8080"],
    ExposedPorts: { "8080/tcp": {} },
  },
});

const syncthing = (tag: "1.30.0" | "2.0.15"): LabImage => ({
  replaces: { repository: "docker.io/syncthing/syncthing", tag },
  layers: ["homelab", `syncthing-${tag}`],
  entrypoint: ["/bin/entrypoint.sh", "/bin/syncthing"],
  config: {
    Env: [
      path,
      "PUID=1000",
      "PGID=1000",
      "HOME=/var/syncthing",
      "STHOMEDIR=/var/syncthing/config",
      "STGUIADDRESS=0.0.0.0:8384",
      // The makers' image has a build that cannot update itself.
      "STNOUPGRADE=1",
    ],
    ExposedPorts: { "8384/tcp": {}, "22000/tcp": {}, "22000/udp": {}, "21027/udp": {} },
    Volumes: { "/var/syncthing": {} },
    Healthcheck: {
      Test: ["CMD-SHELL", "curl -fkLsS -m 2 127.0.0.1:8384/rest/noauth/health | grep -o OK"],
    },
  },
});

const radicale = (tag: string, ...entrypoint: string[]): LabImage => ({
  replaces: { repository: "ghcr.io/kozea/radicale", tag },
  // The second has Python.
  layers: ["base", "backup", "homelab", "radicale"],
  entrypoint,
  config: {
    Cmd: ["--hosts", "0.0.0.0:5232,[::]:5232"],
    User: "radicale",
    WorkingDir: "/app",
    Volumes: { "/var/lib/radicale": {} },
  },
});

/** The import only looks it up: Miniflux gets a database on Bramble's server. */
const postgres: LabImage = {
  replaces: { repository: "docker.io/postgres", tag: "18" },
  layers: ["homelab"],
  entrypoint: ["false"],
  config: { ExposedPorts: { "5432/tcp": {} }, Volumes: { "/var/lib/postgresql": {} } },
};

/** No release of Radicale does this: it stands in for a migration that breaks half way. */
const damage = `find /var/lib/radicale -name '*.ics' -exec truncate -s 0 {} +
echo 'the calendars could not be converted' >&2
exit 1`;

/** As the makers publish it: also for a Raspberry Pi, and also under a tag that moves. */
const alsoAs = (moving: string, image: LabImage): LabImage[] =>
  [image.replaces.tag, moving].map((tag) => ({
    ...image,
    replaces: { ...image.replaces, tag },
    architectures: ["amd64", "arm64"],
  }));

/** What the registries have on the day of the import, and what they get later. */
export const homelabImages = {
  first: [
    ...alsoAs("latest", postgres),
    ...alsoAs("latest", miniflux("2.3.5")),
    ...alsoAs("latest", syncthing("1.30.0")),
    ...alsoAs("stable", radicale("3.9.3", "python3", "-m", "radicale")),
  ],
  later: [
    ...alsoAs("latest", miniflux("2.3.6")),
    ...alsoAs("latest", syncthing("2.0.15")),
    ...alsoAs("stable", radicale("3.99.0", "sh", "-c", damage)),
  ],
};
