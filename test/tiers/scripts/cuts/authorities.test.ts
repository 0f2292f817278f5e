import assert from "node:assert/strict";
import { dataFolder } from "../k3s";
import { cutAtEveryStep } from "./cuts";
import { onServer, rotate, tls } from "./server";

describe("a power cut at every step of a rotation of", () => {
  it("the certificate authorities", () =>
    cutAtEveryStep(
      onServer({
        before: (host) =>
          // Each `openssl x509` would parse the public authorities, which takes most of its time.
          host.sh(`rm /etc/ssl/certs/ca-certificates.crt
            mkdir -p ${tls}/etcd; cd ${tls}; echo key >service.key
            for kind in client server request-header etcd/peer etcd/server; do
              openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old \\
                -keyout $kind-ca.key -out $kind-ca.crt
            done`),
        commands: rotate("certificate-authority"),
        afterAll: (host) => {
          assert.match(
            host.sh(`openssl x509 -noout -subject -in ${tls}/server-ca.crt`),
            /k3s-server-ca@/,
          );
          assert.ok(!host.exists(`${dataFolder}/server/bramble-rotate-ca`));
        },
      }),
    ));
});
