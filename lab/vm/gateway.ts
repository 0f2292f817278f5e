// What a host needs of its router, inside the lab's network: the time, and port 80, which goes to
// the Unix socket that is named as the argument.
import { createSocket } from "node:dgram";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";

const address = "10.77.0.1";
const secondsBefore1970 = 2_208_988_800n;

// An SNTP server with this machine's clock: https://www.rfc-editor.org/rfc/rfc4330#section-6
const clock = createSocket("udp4", (request, from) => {
  if (request.length < 48) return;
  const now = (BigInt(Date.now()) << 32n) / 1000n + (secondsBefore1970 << 32n);
  const reply = Buffer.alloc(48);
  // Version 4 and mode "server", stratum 1.
  reply.set([0x24, 1]);
  request.copy(reply, 24, 40, 48);
  for (const offset of [16, 32, 40]) reply.writeBigUInt64BE(BigInt.asUintN(64, now), offset);
  clock.send(reply, from.port, from.address);
}).bind(123, address);

createServer((client) => {
  // The client sees a broken connection for itself.
  pipeline(client, connect(process.argv[2] ?? ""), client, () => undefined);
}).listen(80, address);
