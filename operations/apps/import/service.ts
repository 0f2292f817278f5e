/** Returns the pairs of a list of `name=value`. */
export function pairsOf(list: readonly string[]): [name: string, value: string | undefined][] {
  return list.map((one) => {
    const [, name = one, text] = /^([^=]*)=(.*)$/s.exec(one) ?? [];
    return [name, text];
  });
}

/** Matches these hosts in a text, alone or in a URL. */
export function hostPattern(aliases: readonly string[]): RegExp {
  const names = aliases.map((name) => name.replaceAll(/[^\w-]/g, "\\$&")).join("|");
  return new RegExp(`(?<=^|[/@,\\s=])(?:${names})(?=$|[:/,\\s])`, "g");
}
