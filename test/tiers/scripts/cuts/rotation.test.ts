import assert from "node:assert/strict";
import { dataFolder } from "../k3s";
import { cutAtEveryStep } from "./cuts";
import { converge, onServer, rotate, run, stage, stored, tls } from "./server";

describe("a power cut at every step of a rotation of", () => {
  it("the tokens", () =>
    cutAtEveryStep(
      onServer({
        before: (host) =>
          run(
            host,
            "k3s-snapshot.sh save",
            stage("server-token", "new-server-token"),
            stage("agent-token", "new-agent-token"),
          ),
        commands: [converge()],
        varying: /\/db\/|\/tls\/|kept\/tokens|cred\/passwd$|rotation\/server-token$/,
        afterAll: (host) => {
          assert.match(
            stored(host, "--prefix /bootstrap/"),
            /^new-agent-token,.*\nnew-server-token,.*$/,
          );
          // The snapshot from before still opens.
          const name = host
            .sh(`cd ${dataFolder}/server/db/snapshots; echo bramble-manual-*`)
            .trim();
          run(host, `k3s-restore.sh fetch --name ${name} --from local`);
        },
      }),
    ));

  it("the certificates", () =>
    cutAtEveryStep(
      onServer({
        before: (host) =>
          host.sh(`echo old >${tls}/client-admin.crt; touch -d 2020-01-01 ${tls}/*`),
        commands: rotate("certificates"),
        afterAll: (host) => {
          assert.match(host.read(`${tls}/client-admin.crt`), /^\d+\n$/);
        },
      }),
    ));

  it("the key of Secrets", () =>
    cutAtEveryStep(
      onServer({
        commands: rotate("secrets-key"),
        varying: /\/db\/|rotation\/errors/,
        afterAll: (host) => {
          assert.equal(stored(host, "/key"), "+");
        },
      }),
    ));
});
