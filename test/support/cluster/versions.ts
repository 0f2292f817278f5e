import assert from "node:assert/strict";
import { type FakeStack, shop, tags } from "./FakeStack";

/** A stack file whose one app is the shop. */
export const only = (version: string, more?: object) => ({ apps: { shop: shop(version, more) } });

/** Asserts that a version serves with its own file, and has each write that was ever acknowledged. */
export function assertWhole({ cluster }: FakeStack, version: string, of = tags): void {
  assert.deepEqual([...new Set(cluster.serving("shop"))], [`acme/shop:${version} ${version}`]);
  const all = cluster.acknowledged.map((_, index) => index + 1);
  assert.ok(all.length > 0);
  for (const tag of of) assert.deepEqual(cluster.contentOf(tag).writes, all, tag);
}
