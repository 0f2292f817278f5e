import { compose, has, importing } from "../../../support/appImport";
import { importProject } from "../../../support/cluster/importProject";

const at = (port: number) => ({ health: { port }, expose: [port] });
const [unprobed, neither] = [{ health: undefined }, { health: undefined, expose: undefined }];
const [fpm, own] = ["nextcloud:31-fpm", "example/api:1"];
const pass = "location / { proxy_pass http://back:8000; }";

/** The service `back` behind nginx, with nginx's settings unless they are in its image. */
const cases: Record<string, [back: object, wanted: Record<string, unknown>, settings?: string]> = {
  "PHP-FPM behind settings in an image": [{ image: fpm }, at(9000)],
  "a cron container of an FPM image": [{ image: fpm, entrypoint: "/cron.sh" }, neither],
  "PHP-FPM at a socket": [{ image: fpm, volumes: ["/var/run/php"] }, neither],
  "PHP-FPM with its own web server": [{ image: "example/php:8-fpm-nginx" }, neither],
  "a check that is switched off": [{ image: fpm, healthcheck: { disable: true } }, unprobed],
  "an upstream": [{ image: own, command: "gunicorn --workers 2 site" }, at(8000), pass],
  "an upstream block with its server's name": [
    { image: own },
    at(8000),
    "upstream back { server back:8000; }\nlocation / { proxy_pass http://back; }",
  ],
  "an upstream with a second port": [
    { image: own },
    unprobed,
    `location /hub { proxy_pass http://back:3012; }\n${pass}`,
  ],
  "an upstream that is down": [{ image: own }, unprobed, "upstream a { server back:8000 down; }"],
  "an upstream for UDP": [{ image: own }, unprobed, "listen 53 udp; proxy_pass back:53;"],
  "an upstream that waits for its proxy": [
    { image: own, command: "wait-for web:80 -- serve" },
    unprobed,
    pass,
  ],
  "a worker's status page": [{ image: own, command: "worker" }, unprobed, pass],
  Redis: [{ image: "redis:8", command: "redis-server --save 60 1" }, at(6379)],
  "Redis at another port": [{ image: "redis:8", command: "--port 7000" }, neither],
  "a replica set": [{ image: "mongo:8", command: "--replSet rs0" }, { expose: undefined }],
};

describe("the probe and the exposed port of an imported service", () => {
  for (const [name, [back, wanted, settings]] of Object.entries(cases)) {
    it(`suit ${name}`, async () => {
      const volumes = settings ? ["./site.conf:/etc/nginx/conf.d/site.conf:ro"] : [];
      const web = { image: "nginx:1.28", ports: ["80:80"], depends_on: ["back"], volumes };
      const { app } = await importing({
        "compose.yaml": compose({ web, back, other: { image: own } }),
        "site.conf": `server {\nroot /srv;\ntry_files $uri =404;\n${settings ?? ""}\n}`,
      });
      has(app("shop-back"), wanted);
    });
  }

  it("are left out for a client in a server's image", async () => {
    const watch = { image: "redis:8", command: "redis-cli -h cache monitor", restart: "always" };
    const { app } = await importing(compose({ cache: { image: "redis:8" }, watch }));
    has(app("shop-cache"), at(6379));
    has(app("shop-watch"), neither);
  });

  it("go to the servers of Nextcloud and Zammad, and not to their workers", async () => {
    const nextcloud = await importProject("nextcloud");
    has(nextcloud.app("nextcloud"), at(9000));
    has(nextcloud.app("nextcloud-db"), at(5432));
    has(nextcloud.app("nextcloud-cron"), neither);
    const zammad = await importProject("zammad");
    has(zammad.app("zammad-railsserver"), at(3000));
    has(zammad.app("zammad-websocket"), at(6042));
    has(zammad.app("zammad-scheduler"), neither);
  });
});
