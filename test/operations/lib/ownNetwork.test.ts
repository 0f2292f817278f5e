import * as fc from "fast-check";
import assert from "node:assert/strict";
import { isIn, networkFrom } from "../../../operations/lib/ownNetwork";

const linux = (...rows: readonly (readonly [name: string, gateway: string, mask?: string])[]) =>
  [
    "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT",
    ...rows.map(
      ([name, gateway, mask = "00000000"]) =>
        `${name}\t00000000\t${gateway}\t0003\t0\t0\t600\t${mask}\t0\t0\t0   `,
    ),
  ].join("\n");

const macOs = `Routing tables

Internet:
Destination        Gateway            Flags               Netif Expire
default            link#22            UCSg                utun4
default            192.168.1.254      UGScIg                en0
127                127.0.0.1          UCS                   lo0
`;

const addresses = ["127.0.0.1/8", "::1/128", "172.17.0.1/16", "10.8.0.2/24", "192.168.1.77/23"];
const home = { subnet: "192.168.0.0/23", gateway: "192.168.1.254", address: "192.168.1.77" };

describe("the network of this machine", () => {
  it("is the one with the router, not that of a VPN or of Docker", () => {
    const vpn = [
      ["tun0", "0100080A", "00000080"],
      ["wg0", "00000000"],
    ] as const;
    assert.deepEqual(networkFrom(linux(...vpn, ["wlan0", "FE01A8C0"]), addresses), home);
    assert.deepEqual(networkFrom(macOs, addresses), home);
  });

  it("is unknown without a router, and on a phone's hotspot", () => {
    assert.equal(networkFrom(linux(), addresses), undefined);
    assert.equal(networkFrom(linux(["wlan0", "010A14AC"]), ["172.20.10.2/28"]), undefined);
  });

  it("holds its router and its address, whichever they are", async () => {
    const property = fc.property(fc.ipV4(), fc.integer({ min: 8, max: 26 }), (address, bits) => {
      const hex = Buffer.from(address.split(".").map(Number).reverse()).toString("hex");
      const found = networkFrom(linux(["eth0", hex.toUpperCase()]), [`${address}/${bits}`]);
      assert.equal(found?.gateway, address);
      assert.ok(isIn(found.subnet, address));
    });
    await fc.assert(property, { seed: 1 });
  });
});
