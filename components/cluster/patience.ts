// How every call of the Kubernetes API outlasts a slow cluster. The restorer runs this file as it
// is, so it imports only Node.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

/** How many seconds the Kubernetes API may stay unavailable. */
export const apiPatience = 120;

/** One try of a call has failed, and the next one may succeed. The message is the cause. */
export class Transient extends Error {
  /** No connection was made, as when the cluster is off. */
  readonly isOff: boolean;
  /** The seconds for which the server has asked to be left alone. */
  readonly retryAfter: number;

  constructor(cause: string, { isOff = false, retryAfter = 0 } = {}) {
    super(cause);
    this.isOff = isOff;
    this.retryAfter = retryAfter;
  }
}

/** The API has failed for longer than a call waits. The message has the fix in its second line. */
export class Unavailable extends Error {
  constructor({ isOff, message }: Transient) {
    super(
      isOff
        ? `the cluster is off, or cannot be reached from here (${message})\n→ switch it on, check the network, and run this again`
        : `the Kubernetes API has not worked for ${apiPatience / 60} minutes (${message})\n→ run this again; if it stays so, bramble doctor looks for the cause`,
    );
  }
}

export interface PatienceOptions {
  readonly clock?:
    { readonly now: () => number; readonly pause: () => Promise<unknown> } | undefined;
  /** Says that a call waits. Default: on standard error. */
  readonly tell?: ((line: string) => void) | undefined;
  /** Fail at once if nothing listens, as long as the cluster has not answered any call. */
  readonly mayBeOff?: boolean;
}

/**
 * Returns the function that repeats a call while it throws {@link Transient}. The calls of one
 * cluster share it, so that an outage is reported once, and waited for once.
 */
export function outlasting({
  clock = { now: () => performance.now(), pause: () => sleep(1000) },
  tell = console.error,
  mayBeOff = false,
}: PatienceOptions = {}) {
  let [hasAnswered, toldAt, gaveUpAt] = [false, -Infinity, -Infinity];
  const since = (time: number) => (clock.now() - time) / 1000;
  /** @param attempt gets its time limit in seconds, and whether an earlier try may have arrived. */
  return async <T>(attempt: (seconds: number, isRepeat: boolean) => Promise<T>): Promise<T> => {
    const began = clock.now();
    // The calls that clean up after a failed call must not each wait for the same outage again.
    const patience = since(gaveUpAt) < 5 ? 0 : apiPatience;
    for (let [tries, isRepeat] = [1, false]; ; tries += 1) {
      // A short limit replaces a dead connection soon. It grows, so that a slow answer arrives.
      const seconds = Math.ceil(Math.max(10, Math.min(2 * since(began), patience - since(began))));
      try {
        const result = await attempt(seconds, isRepeat);
        [hasAnswered, gaveUpAt] = [true, -Infinity];
        return result;
      } catch (error) {
        if (!(error instanceof Transient)) throw error;
        if (since(began) >= patience || (error.isOff && mayBeOff && !hasAnswered)) {
          gaveUpAt = clock.now();
          throw new Unavailable(error);
        }
        isRepeat ||= !error.isOff;
        if (since(toldAt) >= 30) {
          toldAt = clock.now();
          tell(`waiting for the Kubernetes API: ${error.message}`);
        }
        const [failedAt, delay] = [clock.now(), Math.max(error.retryAfter, Math.min(tries, 3))];
        do await clock.pause();
        while (Math.round(since(failedAt)) < delay && since(began) < patience);
      }
    }
  };
}

/** One try of a call of the API, with its time limit. It may throw {@link Transient}. */
export type Send = (
  path: string,
  method: string,
  body: object | undefined,
  seconds: number,
) => Promise<string | undefined>;

interface Written {
  readonly metadata?: {
    readonly name?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

/** Tells the object of a call whose answer was lost from an object that somebody else has made. */
const requestAnnotation = "bramble.dev/request";

const parsed = (text = "{}") => JSON.parse(text) as Written;

/** Whether a value has all that a merge patch asks for. */
function has(live: unknown, patch: unknown): boolean {
  if (typeof patch !== "object" || patch === null) return (live ?? null) === (patch ?? null);
  const fields = (live ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(patch).every(([key, value]) => has(fields[key], value));
}

/** An object without the fields that the server changes at each write. */
const contentOf = ({ metadata, ...rest }: Written) => ({
  ...rest,
  status: undefined,
  metadata: { ...metadata, resourceVersion: 0, generation: 0, managedFields: 0 },
});

/** Whether the object in the cluster is the result of this write. */
function isResultOf(live: Written, method: string, sent: Written): boolean {
  const requestOf = ({ metadata }: Written) => metadata?.annotations?.[requestAnnotation];
  if (method === "POST") return requestOf(live) === requestOf(sent);
  const [found, wanted] = [contentOf(live), contentOf(sent)];
  return has(found, wanted) && (method === "PATCH" || has(wanted, found));
}

function withRequestId({ metadata, ...rest }: Written): Written {
  const annotations = { ...metadata?.annotations, [requestAnnotation]: randomUUID() };
  return { ...rest, metadata: { ...metadata, annotations } };
}

/**
 * Makes an API whose calls outlast an outage. A write whose answer was lost takes effect once, and
 * its caller learns that it has succeeded.
 *
 * @throws Unavailable if the outage lasts too long.
 */
export function patient(send: Send, options?: PatienceOptions) {
  const outlast = outlasting(options);
  const get = (path: string, seconds: number) => send(path, "GET", undefined, seconds);
  const withoutQuery = (path: string) => path.split("?", 1).join("");

  async function remove(path: string, body: object | undefined) {
    const before = await outlast((seconds) => get(withoutQuery(path), seconds));
    if (before === undefined) return undefined;
    return outlast(async (seconds, isRepeat) => {
      // The name may belong to a new object by now, which must stay.
      const live = isRepeat ? await get(withoutQuery(path), seconds) : before;
      const isGone = !live || parsed(live).metadata?.uid !== parsed(before).metadata?.uid;
      return isGone ? before : send(path, "DELETE", body, seconds);
    });
  }

  function write(path: string, method: string, given: Written) {
    const body = method === "POST" ? withRequestId(given) : given;
    const { name = "", resourceVersion } = body.metadata ?? {};
    const mayConflict = method === "POST" || resourceVersion !== undefined;
    return outlast(async (seconds, isRepeat) => {
      const answer = await send(path, method, body, seconds);
      if (answer !== undefined || !isRepeat || !mayConflict) return answer;
      // The conflict may be with the earlier try of this very write.
      const live = await get(withoutQuery(path) + (method === "POST" ? `/${name}` : ""), seconds);
      return live !== undefined && isResultOf(parsed(live), method, body) ? live : undefined;
    });
  }

  return (path: string, method = "GET", body?: object) => {
    if (method === "GET") return outlast((seconds) => get(path, seconds));
    return method === "DELETE" ? remove(path, body) : write(path, method, body ?? {});
  };
}

/**
 * Whether a server's error is about a pod's host, which the API asks for logs and commands. Such a
 * host may be dead while the API works.
 */
export const isAboutKubelet = (message: string): boolean =>
  /:10250\b|\/containerLogs\/|error dialing backend/.test(message) && !message.includes("webhook");
