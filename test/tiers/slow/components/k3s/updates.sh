#!/usr/bin/env bash
# Three servers and an agent want to reboot at once. Prints which hosts are away together after each round of
# their timers, until none wants to. With `contested`, only pi-1 runs, while other servers get in its way,
# and the notes that remain are printed.
# Usage: updates.sh FOLDER COMPONENTS [contested]
set -euo pipefail
folder=$1 components=$2
export folder
hosts=(pi-1 pi-2 pi-3 pi-4)
mkdir -p "$folder"/{bin,scripts,notes}
for name in "${hosts[@]}"; do
  mkdir -p "$folder/$name"
  touch "$folder/$name/reboot-required"
done

# One cluster for all hosts: a file for each annotation, and one for each node that is away.
cat >"$folder/k3s" <<'K3S'
#!/usr/bin/env bash
note() { cat "$folder/notes/$1-$2" 2>/dev/null || true; }
words="$*"
key=$(grep -oE 'bramble.{1,2}dev/[a-z]+' <<<"$words" | head -n 1 | sed 's#.*/##') || true
case $words in
  *"annotate node"*=*)
    # The API never shows half of a write.
    printf %s "${words##*=}" >"$folder/writing-$$" && mv "$folder/writing-$$" "$folder/notes/$4-$key"
    [[ ! -d $folder/meanwhile ]] || cp "$folder"/meanwhile/* "$folder/notes" ;;
  *"annotate node"*) rm -f "$folder/notes/$4-$key" ;;
  *"get nodes"*items*.name}) echo pi-1 pi-2 pi-3 pi-4 ;;
  *"get nodes"*)
    for node in pi-1 pi-2 pi-3 pi-4; do
      [[ $words != *node-role* || $node != pi-4 ]] || continue
      if [[ -n $key ]]; then echo "$node $(note "$node" "$key")"
      elif [[ -e $folder/$node/away ]]; then echo "$node False: "
      elif [[ $words == *message* ]]; then echo "$node True: "
      else echo "$node True"; fi
    done ;;
  *"get node"*annotations*) note "$4" "$key" ;;
  *"get node"*metadata.name*) echo "$4" ;;
  *"get lease"*) echo 9999 ;;
esac
K3S
cat >"$folder/bin/systemctl" <<'SYSTEMCTL'
#!/usr/bin/env bash
case "$*" in
  reboot) rm "$folder/$HOST/reboot-required" && touch "$folder/$HOST/away" ;;
  *is-active*k3s-agent*) [[ $HOST == pi-4 ]] ;;
  *ActiveState*apt*) echo inactive ;;
esac
SYSTEMCTL
printf '#!/bin/sh\n' >"$folder/scripts/power.sh"
# shellcheck disable=SC2016 # the scripts expand it
printf '#!/bin/sh\necho "$HOST"\n' >"$folder/bin/uname"
# shellcheck disable=SC2016
printf '#!/bin/sh\n"$folder/k3s" kubectl annotate node "$HOST" bramble.dev/rebooting-\n"$folder/k3s" kubectl annotate node "$HOST" bramble.dev/maintenance-\n' >"$folder/scripts/k3s.sh"
for script in remote/scripts/lib.sh k3s/scripts/{kubectl,etcd,service,snapshots,touch,updates}.sh; do
  sed "s#/usr/local/bin/k3s#$folder/k3s#; s#PATH=/usr#PATH=$folder/bin:/usr#; s#/run/reboot-required#$folder/\$HOST/reboot-required#g
    s#/run/bramble/reboot-refused#$folder/\$HOST/refused#; s#state_dir=.*#state_dir=$folder/\$HOST#" \
    "$components/$script" >"$folder/scripts/$(basename "$script")"
done
chmod +x "$folder"/{k3s,bin/*,scripts/*}

timer() { HOST=$1 "$folder/scripts/updates.sh" run --hours "$(seq -s, 0 23)" --zone UTC --drain-timeout 1 >>"$folder/log" 2>&1; }

if [[ ${3:-} == contested ]]; then
  printf due >"$folder/notes/pi-4-reboot"
  # As pi-1 asks for the agent's turn, pi-3 has just won it, and pi-2 asks for its own.
  mkdir "$folder/meanwhile"
  date +%s | tee "$folder/meanwhile/pi-4-rebooting" >"$folder/meanwhile/pi-2-rebooting"
  timer pi-1
  ls "$folder/notes"
  exit
fi

for round in {1..45}; do
  for name in "${hosts[@]}"; do
    timer "$name" &
    # Hosts that try at the same instant all give way, with bad luck every time. Real timers are
    # apart, since systemd gives each host its own second of the minute (AccuracySec).
    [[ $round -le 30 ]] || wait
  done
  wait
  away=$(find "$folder" -name away -printf '%h ' | sed "s#$folder/##g")
  [[ -z $away ]] || echo "$away"
  rm -f "$folder"/*/away
  left=$(find "$folder"/pi-*/reboot-required "$folder"/notes/* 2>/dev/null) || true
  [[ -n $left$away ]] || break
done
printf %s "$left"
