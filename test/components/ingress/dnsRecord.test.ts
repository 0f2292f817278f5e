import assert from "node:assert/strict";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { recordProgram } from "../../../components/ingress/dnsRecord";
import { type Finished, run } from "../../../components/shared/run";
import { find, ownCluster, runProgram } from "../../support/program";

interface DnsEntry {
  readonly id: string;
  readonly type: string;
  readonly name: string;
  readonly content: string;
  readonly comment?: string;
}

const token = "cloudflare-canary";
const name = "*.home.example.org";
const domain = "home.example.org";

/** A stand-in for Cloudflare's API with the zone example.org. */
class Cloudflare {
  records: DnsEntry[] = [];
  private readonly server: Server = createServer((request, response) => {
    void this.answer(request.method ?? "", request.url ?? "", request).then((result) => {
      const isKnown = request.headers.authorization === `Bearer ${token}`;
      const errors = [{ code: 10000, message: "Authentication error" }];
      response.end(
        JSON.stringify(isKnown ? { success: true, result } : { success: false, errors }),
      );
    });
  });

  private async answer(method: string, url: string, body: NodeJS.ReadableStream): Promise<unknown> {
    const { pathname } = new URL(url, "http://localhost");
    if (pathname === "/zones") {
      return [
        { id: "parent", name: "org" },
        { id: "zone-1", name: "example.org" },
      ];
    }
    const id = pathname.split("/")[4];
    if (method === "GET") return this.records;
    const others = this.records.filter((one) => one.id !== id);
    if (method === "DELETE") this.records = others;
    else this.records = [...others, { id: "new", ...((await json(body)) as Omit<DnsEntry, "id">) }];
    return {};
  }

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
  }

  close(): void {
    this.server.close();
  }

  run(verb: "set" | "delete", address: string, input = `${token}\n`): Promise<Finished> {
    const { port } = this.server.address() as AddressInfo;
    const record = { domain, address, cluster: "home" };
    const program = recordProgram(verb, record).replace(
      "https://api.cloudflare.com/client/v4",
      `http://127.0.0.1:${port}`,
    );
    return run("node", ["--input-type=module", "--eval", program], { input });
  }
}

describe("the DNS record of the apps' names", () => {
  const cloudflare = new Cloudflare();
  const kept = (content: string): object[] => [
    {
      id: "new",
      type: "A",
      name,
      content,
      ttl: 1,
      proxied: false,
      comment: "Kept by Bramble for home",
    },
  ];
  const foreign = { id: "other", type: "CNAME", name, content: "shop.example.net" };
  const neighbour = { id: "mail", type: "A", name: "mail.example.org", content: "192.0.2.7" };

  before(() => cloudflare.listen());
  after(() => {
    cloudflare.close();
  });

  it("is made, follows Traefik's address, and goes with its setting", async () => {
    assert.equal((await cloudflare.run("set", "10.69.1.150")).code, 0);
    assert.deepEqual(cloudflare.records, kept("10.69.1.150"));
    assert.equal((await cloudflare.run("set", "10.69.1.151")).code, 0);
    assert.deepEqual(cloudflare.records, kept("10.69.1.151"));
    cloudflare.records.push(neighbour);
    assert.equal((await cloudflare.run("delete", "10.69.1.151")).code, 0);
    assert.deepEqual(cloudflare.records, [neighbour]);
  });

  it("replaces and deletes none that somebody else made", async () => {
    cloudflare.records = [foreign];
    const { code, stderr } = await cloudflare.run("set", "10.69.1.150");
    assert.equal(code, 1);
    assert.equal(
      stderr,
      `DNS record ${name}: it leads to shop.example.net: delete it, or set network.dnsRecord to false\n`,
    );
    assert.equal((await cloudflare.run("delete", "10.69.1.150")).code, 0);
    assert.deepEqual(cloudflare.records, [foreign]);
  });

  it("says why it fails, and never the token", async () => {
    const refused = await cloudflare.run("set", "10.69.1.150", "wrong-canary");
    assert.equal(refused.stderr, `DNS record ${name}: Cloudflare says: Authentication error\n`);
    // `fetch` quotes a header that it does not accept.
    const broken = await cloudflare.run("set", "10.69.1.150", "broken\ncanary");
    assert.equal(broken.code, 1);
    assert.doesNotMatch(`${refused.stderr}${broken.stderr}${broken.stdout}`, /canary/);
  });

  it("is set by Pulumi, which gives the token on standard input alone", async () => {
    const network = { ...ownCluster.network, domain, dnsRecord: true };
    const certManager = { email: "me@example.org", dns01: { provider: "cloudflare" } };
    const { registrations } = await runProgram(
      { ...ownCluster, network, platform: { certManager } },
      { secrets: { cloudflareApiToken: token } },
    );
    const { inputs, secretInputs } = find(registrations, `dns-record-${domain}`);
    assert.deepEqual(secretInputs, ["stdin"]);
    assert.match(String(inputs["create"]), /"address":"10\.69\.1\.150"/);
    assert.match(String(inputs["delete"]), /^const wanted = \{"verb":"delete"/);
  });
});
