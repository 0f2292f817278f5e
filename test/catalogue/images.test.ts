import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images, type Image } from "../../catalogue/images";
import { overseerr } from "../../catalogue/media/apps/overseerr";
import { mediaAppNames, mediaApps } from "../../catalogue/media/mediaApps";

describe("images", () => {
  const rows: [string, Image][] = [
    ...Object.entries(images),
    ...[...Object.values(mediaApps), overseerr].map(({ image }): [string, Image] => [
      image.repository,
      image,
    ]),
  ];

  for (const [name, image] of rows) {
    it(`pins ${name} to a tag that is also a valid label`, () => {
      assert.match(image.tag, /\d+\.\d+/);
      assert.match(image.tag, /^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/);
    });
  }

  it("has the pause image that the lab's k3s puts on every node", () => {
    const standin = readFileSync(join(__dirname, "../../lab/k3s-standin/node.go"), "utf8");
    assert.equal(
      /^pinned_images\.sandbox = "(.*)"$/m.exec(standin)?.[1],
      imageReference(images.pause),
    );
  });

  it("tells Renovate the name of every image", () => {
    const source = [
      "catalogue/images",
      ...mediaAppNames.map((name) => `catalogue/media/apps/${name}`),
    ]
      .map((file) => readFileSync(join(__dirname, "..", "..", `${file}.ts`), "utf8"))
      .join("")
      .replaceAll(/^ +/gm, "");
    for (const [, { repository }] of rows) {
      assert.ok(
        source.includes(
          `// renovate: datasource=docker depName=${repository}\nrepository: "${repository}"`,
        ),
        repository,
      );
    }
  });

  it("refers to an image by its digest when there is one", () => {
    const digest = `sha256:${"0".repeat(64)}`;
    const image: Image = { repository: "registry.example.org/app", tag: "1.2.3" };
    assert.equal(imageReference(image), "registry.example.org/app:1.2.3");
    assert.equal(imageReference({ ...image, digest }), `registry.example.org/app:1.2.3@${digest}`);
  });
});
