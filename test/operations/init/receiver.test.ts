import assert from "node:assert/strict";
import * as fc from "fast-check";
import { receiverSecretMistakes } from "../../../config/secrets/values";
import { askForReceiver } from "../../../operations/init/receiver";

const answering = (...answers: string[]) =>
  askForReceiver((_, fallback, form) => form.parseAsync(answers.shift() ?? fallback));

describe("the receiver that init offers", () => {
  it("is none by default", async () => {
    assert.equal(await answering(), undefined);
  });

  it("has the type that its host suggests, or the one that is named", async () => {
    for (const [type, ...answers] of [
      ["ntfy", "https://ntfy.sh/topic"],
      ["slack", "https://hooks.slack.com/services/a"],
      ["discord", "https://discord.com/api/webhooks/1/a"],
      ["webhook", "https://example.org/ntfy"],
      ["ntfy", "https://push.example.org/topic", "ntfy"],
    ]) {
      assert.deepEqual((await answering(...answers))?.row, { name: "me", type });
    }
  });

  it("refuses what is no URL, without repeating it", async () => {
    for (const text of ["ntfy.sh/hidden", "ftp://example.org/hidden", "https://[hidden"])
      await assert.rejects(answering(text), /^(?!.*hidden).*write a URL/s);
  });

  it("keeps any URL as it is, in a secret that the stack accepts", async () => {
    const keeps = fc.property(fc.webUrl({ withQueryParameters: true }), async (url) => {
      const { row, secret } = (await answering(url)) ?? assert.fail();
      assert.deepEqual(JSON.parse(secret), { me: { url } });
      assert.deepEqual(receiverSecretMistakes(secret, [row]), []);
    });
    await fc.assert(keeps, { seed: 1 });
  });
});
