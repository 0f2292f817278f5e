import assert from "node:assert/strict";
import { parse } from "yaml";
import { isExpired, newerKubeconfig, renderKubeconfig } from "../../../components/k3s/kubeconfig";
import { kubeconfig } from "../../support/program";

describe("renderKubeconfig", () => {
  it("names the API's address and the cluster, and keeps certificates and keys", () => {
    assert.deepEqual(parse(renderKubeconfig(kubeconfig("k3y"), "home", "10.69.1.10")), {
      apiVersion: "v1",
      kind: "Config",
      clusters: [
        {
          name: "home",
          cluster: { server: "https://10.69.1.10:6443", "certificate-authority-data": "Q0E=" },
        },
      ],
      contexts: [{ name: "home", context: { cluster: "home", user: "home-admin" } }],
      users: [{ name: "home-admin", user: { "client-key-data": "k3y" } }],
      "current-context": "home",
    });
  });

  it("says so when the server's file holds none", () => {
    const empty = "clusters: []\nusers: []\n";
    assert.throws(() => renderKubeconfig(empty, "home", "10.69.1.10"), /names no cluster or user/);
  });
});

/** A certificate that ends with 2049. Nothing here looks at its signature. */
const certificate = [
  "MIHSMIGFAhRjXIirsf7yFIOQl1ufL4p3wfqGkTAFBgMrZXAwDDEKMAgGA1UEAwwBYTAeFw0wMDAxMDEwMDAwMDBa",
  "Fw00OTEyMzEyMzU5NTlaMAwxCjAIBgNVBAMMAWEwKjAFBgMrZXADIQBHFeogldR+ApCso+bkzvFAHK5Qkm9scC7J",
  "OhY0mEBEiTAFBgMrZXADQQBufZyV0QFe1GNct4TifvFAnfnoLu9YX4+3OXh+H/IHWSbsAE5eB0sIX0zZL6xutZKh",
  "j/khSrrtSB1NxrpJPOUJ",
].join("");

const now = Date.now();

/** A server's kubeconfig whose certificate has so many days left. */
function lasting(days: number): string {
  const end = new Date(now + days * 86_400_000).toISOString().replace(/\D/g, "").slice(2, 14);
  const data = btoa(atob(certificate).replace("491231235959", end));
  return kubeconfig("key").replace('"client-key-data"', `"client-certificate-data":"${data}",$&`);
}

describe("newerKubeconfig", () => {
  const stored = (days: number) => renderKubeconfig(lasting(days), "home", "10.69.1.10");
  const away = undefined;
  // Days of the stored one, those of the servers, those of the result, and how many are asked.
  const cases = {
    "asks nobody while the stored one lasts": [61, [365], 61, 0],
    "takes the first server's renewed one": [59, [300, 365], 300, 1],
    "does so after the expiry too": [-30, [300], 300, 1],
    "passes servers that are away or have not renewed": [-30, [away, -30, 20, 300], 300, 4],
    "takes the best of those that end soon": [-30, [20, 40, 10], 40, 3],
    "keeps the stored one if none is better": [30, [30, 5, away], 30, 3],
    "takes no expired one": [-30, [-2], -30, 1],
  } as const;
  for (const [name, [own, servers, wanted, questions]] of Object.entries(cases)) {
    it(name, async () => {
      let asked = 0;
      const found = await newerKubeconfig<number | undefined>(stored(own), servers, (days) => {
        asked++;
        return Promise.resolve(days === away ? away : lasting(days));
      });
      assert.deepEqual([found, asked, isExpired(found)], [stored(wanted), questions, wanted < 0]);
    });
  }
});
