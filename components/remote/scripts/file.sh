#!/usr/bin/env bash
# Writes one file from standard input: root's, whole or not at all, never echoed.
# Usage: file.sh check|converge --path PATH --mode MODE
#   --sha256 SUM   refuses other input, such as that of a connection that was cut
#   --sent yes     writes nothing: the input is the first line that the file must have
source "$(dirname "$0")/lib.sh"

main() {
  set_mode "$1"
  local -A option=()
  read_options option "${@:2}"
  local path=${option[path]} text
  if [[ -n ${option[sent]:-} ]]; then
    [[ -f $path && $(first_line <"$path") == "$(first_line)" ]] ||
      fail "$path has not arrived: fix what the warning of ssh says, then run pulumi up again"
  elif [[ -n ${option[sha256]:-} ]]; then
    # The dot keeps the last line break.
    text=$(cat && say .)
    [[ $(printf %s "${text%.}" | sha256sum) == "${option[sha256]}  -" ]] ||
      fail "$path has arrived only in part, and is as it was"
    install_text "$path" "${option[mode]}" < <(printf %s "${text%.}")
  else
    # A full disk is reported before the old file changes: install_text writes beside it first.
    install_text "$path" "${option[mode]}"
  fi
  finish
}

main "$@"
