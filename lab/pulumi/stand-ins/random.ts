import { randomInt, randomUUID } from "node:crypto";
import { hash } from "bcryptjs";
import { type Fields, markSecret } from "../../../operations/lib/program/values";
import type { ResourceType } from "./provider";

async function password(inputs: Fields) {
  const { length, overrideSpecial } = inputs as { length: number; overrideSpecial?: string };
  const lower = "abcdefghijklmnopqrstuvwxyz";
  const special = overrideSpecial ?? "!@#$%&*()-_=+[]{}<>:?";
  const alphabet = Object.entries({
    lower,
    upper: lower.toUpperCase(),
    numeric: "0123456789",
    special,
  })
    .flatMap(([kind, characters]) => (inputs[kind] === false ? [] : characters))
    .join("");
  const result = Array.from({ length }, () => alphabet.charAt(randomInt(alphabet.length))).join("");
  return {
    id: "none",
    outputs: { result: markSecret(result), bcryptHash: markSecret(await hash(result, 10)) },
  };
}

/** A version 7 UUID starts with the time in milliseconds. */
function uuid7(): string {
  const moment = Date.now().toString(16).padStart(12, "0");
  return `${moment.slice(0, 8)}-${moment.slice(8)}-7${randomUUID().slice(15)}`;
}

const identified = (result: string) => Promise.resolve({ id: result, outputs: { result } });
const replaces = () => true;

/** Stands in for the provider `random`: a value stays until an input changes, which replaces it. */
export const random = {
  "random:index/randomPassword:RandomPassword": { replaces, create: password },
  "random:index/randomUuid:RandomUuid": { replaces, create: () => identified(randomUUID()) },
  "random:index/randomUuid7:RandomUuid7": { replaces, create: () => identified(uuid7()) },
} satisfies Record<string, ResourceType>;
