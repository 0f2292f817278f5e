import { answerTo } from "../lib/terminal";
import { shellQuote } from "../../components/remote/render";

export interface Expected {
  /** What is wrong with an answer; `undefined` if nothing is. */
  readonly problem?: (answer: string) => string | undefined;
  /** The answer is not echoed, and `--answer` must not give it. */
  readonly isSecret?: boolean;
  /** The question is neither asked nor listed; only `--answer` changes its default. */
  readonly isOptional?: boolean;
}

/** Asks the user. `undefined`: there is no answer, so nothing will be written. */
export type Ask = (
  id: string,
  question: string,
  fallback?: string,
  expected?: Expected,
) => Promise<string | undefined>;

export const expecting = (isRight: (answer: string) => boolean, what: string): Expected => ({
  problem: (answer) => (isRight(answer) ? undefined : `${answer} is not ${what}`),
});

export const matching = (form: RegExp, what: string) => expecting((one) => form.test(one), what);

export async function askYesNo(ask: Ask, id: string, question: string, usual?: boolean) {
  const fallback = usual === undefined ? undefined : usual ? "yes" : "no";
  return (await ask(id, question, fallback, matching(/^(yes|no)$/, "yes or no"))) === "yes";
}

function answersOf(given: readonly string[]): Map<string, string> {
  return new Map(
    given.map((pair) => {
      const [, id, answer] = /^([^=]+)=(.+)$/s.exec(pair) ?? [];
      if (id !== undefined && answer !== undefined) return [id, answer];
      throw new Error("--answer needs a question and its answer, such as --answer notes.node=pi-1");
    }),
  );
}

/**
 * The questions of one import. Each is asked once.
 *
 * @param given the values of `--answer`.
 */
export function questionsWith(given: readonly string[], isInteractive: boolean) {
  const answers = answersOf(given);
  const answered = new Map<string, string | undefined>();
  /** Questions that got their default. */
  const assumed: string[] = [];
  const open: string[] = [];

  const answerOf: Ask = async (id, question, fallback, expected = {}) => {
    const { problem, isSecret = false, isOptional = false } = expected;
    const answer = answers.get(id);
    if (answer !== undefined) {
      const wrong = isSecret ? "a secret does not belong in a command line" : problem?.(answer);
      if (wrong !== undefined) throw new Error(`--answer ${id}: ${wrong}; no changes made`);
      return answer;
    }
    if (isOptional) return fallback;
    for (let hint = question; isInteractive;) {
      const prompt = `${hint} ${fallback === undefined ? "" : `[${fallback}] `}`;
      const typed = await answerTo(prompt, isSecret);
      if (typed === "") break;
      const wrong = problem?.(typed);
      if (wrong === undefined) return typed;
      hint = `${wrong}. ${question}`;
    }
    if (fallback === undefined)
      open.push(isSecret ? question : `--answer ${shellQuote(id)}=…  ${question}`);
    else if (!isInteractive)
      assumed.push(`--answer ${shellQuote(`${id}=${fallback}`)}  ${question}`);
    return fallback;
  };
  const ask: Ask = async (id, ...rest) => {
    if (!answered.has(id)) answered.set(id, await answerOf(id, ...rest));
    return answered.get(id);
  };
  return {
    ask,
    assumed,
    open,
    unasked: () => [...answers.keys()].filter((id) => !answered.has(id)),
  };
}
