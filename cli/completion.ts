import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { command } from "./command";

/** Returns shell `case` lines, most specific command first, with the words that can follow it. */
function cases(parent: CommandUnknownOpts, words: string): string[] {
  const next = [
    ...parent.commands.map((child) => child.name()),
    ...parent.options.map(({ long }) => long ?? ""),
  ];
  return [
    ...parent.commands.flatMap((child) => cases(child, `${words}${child.name()} `)),
    `    "${words}"*) next="${next.join(" ")}" ;;`,
  ];
}

export const completion = command(
  "completion",
  "print a completion script for bash and zsh",
  "completion >> ~/.bashrc",
).action((_options, self) => {
  const lines = self.parent === null ? [] : cases(self.parent, "");
  process.stdout.write(`type complete >/dev/null 2>&1 || {
  type compdef >/dev/null 2>&1 || { autoload -U compinit && compinit -i; }
  autoload -U bashcompinit && bashcompinit
}
_bramble() {
  local words="" word next=""
  for word in "\${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
    [[ $word == -* ]] || words="$words$word "
  done
  case $words in
${lines.join("\n")}
  esac
  COMPREPLY=($(compgen -W "$next" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -F _bramble bramble ./bramble
`);
});
