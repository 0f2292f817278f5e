#!/usr/bin/env bash
# Prints what only this host knows of its cluster as JSON, for an operator who has lost Pulumi's state.
# The output is secret. Changes nothing without --prepare yes, which deletes the given Jobs and releases the
# fields that the lost state owned.
# Usage: host-adopt.sh --role server|agent [--secrets 'NAMESPACE/NAME ...'] [--prepare yes|no] [--delete-jobs 'NAMESPACE/NAME ...']
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"

# The first line of a file as JSON; nothing where the file is missing.
line_of() { [[ ! -s $1 ]] || json_text "$(head -n 1 "$1")"; }

# Each Pulumi state applies objects as a field manager of its own. A field of the old manager would stay after
# it is removed from the program. Once that manager's operation is Update, the provider takes its fields over.
release_fields() {
  local kinds
  # api-resources fails if an API extension is down, but lists the other kinds. Without any, the next command fails.
  kinds=$(kubectl api-resources --verbs=list,patch --output name 2>/dev/null | paste -s -d ,) || true
  kubectl get "$kinds" --all-namespaces --show-managed-fields --output 'go-template={{range .items}}{{with .metadata.managedFields}}{{with index . 0}}{{.operation}} {{.manager}}{{end}}{{end}} {{.apiVersion}} {{.kind}} {{.metadata.name}} {{with .metadata.namespace}}{{.}}{{end}}{{"\n"}}{{end}}' |
    awk '$1 == "Apply" && $2 ~ /^pulumi-kubernetes-/ {
      printf "{\"apiVersion\":\"%s\",\"kind\":\"%s\",\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\"}}\n", $3, $4, $5, $6
    }' >"$1" || return
  # Webhooks check this patch. After a restore on blank hosts, their pods have to pull their images first.
  [[ ! -s $1 ]] || api_patience=420 kubectl patch --filename "$1" --type json --patch \
    '[{"op":"replace","path":"/metadata/managedFields/0/operation","value":"Update"}]' >/dev/null
}

# Takes only the kinds of errors and the names of webhooks from kubectl's text, which may quote a Secret.
reasons_in() {
  local pattern='webhook "[a-z0-9.-]+"|from server \([A-Za-z]+\)|no endpoints available|connection refused|deadline exceeded|no route to host|x509'
  printf '%s\n' "$1" | grep -oE "$pattern" | sed -E 's/^from server \((.*)\)/\1/' |
    awk '!seen[$0]++ { printf "%s%s", (n++ ? ", " : ""), $0 }' || printf 'no known error'
}

main() {
  local -A option=()
  read_options option "$@"
  local unit=k3s-agent.service item errors member=false secrets='[]' releases='[]'
  if [[ ${option[role]} == server ]]; then
    unit=k3s.service
    member=$(yes_if test -d /var/lib/rancher/k3s/server/db/etcd/member)
    if [[ ${option[prepare]:-no} == yes ]]; then
      for item in ${option[delete-jobs]:-}; do
        if [[ $item == release:* ]]; then
          item=${item#release:}
          kubectl delete secrets --namespace "${item%/*}" --selector "owner=helm,name=${item#*/}" >/dev/null ||
            fail "Helm's records of $item cannot be deleted: see that the API answers here, then run this again"
          continue
        fi
        kubectl delete job --namespace "${item%/*}" "${item#*/}" --ignore-not-found --timeout=60s >/dev/null ||
          fail "Job $item cannot be deleted: see 'sudo k3s kubectl get jobs -A', then run this again"
      done
      errors=$(release_fields "$(dirname "$0")/objects.json" 2>&1) ||
        fail "fields of the old state are still owned by it ($(reasons_in "$errors")): see that all pods run with 'sudo k3s kubectl get pods -A', then run this again"
      printf '%s\n' "$errors" | sed -n '/^waiting: /p' >&2
    fi
    secrets=$(for item in ${option[secrets]:-}; do
      kubectl get secret --namespace "${item%/*}" "${item#*/}" --ignore-not-found --output \
        "go-template={\"name\":\"$item\",\"data\":{ {{range \$key, \$value := .data}}\"{{\$key}}\":\"{{\$value}}\",{{end}}\"\":\"\"}}{{\"\n\"}}" ||
        fail "Secret $item cannot be read: see that the API answers here, then run this again"
    done | array)
    # If k3s is stopped, this may fail: the caller sees that in `running`.
    releases=$(kubectl get secrets --all-namespaces --selector owner=helm,status=deployed --output \
      'jsonpath={range .items[*]}"{.metadata.namespace}/{.metadata.labels.name}"{"\n"}{end}' | array) ||
      ! systemctl is-active --quiet "$unit" || fail "Helm's releases cannot be listed: see that the API answers here, then run this again"
  fi
  object clusterId "$(line_of "$state_dir/cluster-id")" agentToken "$(line_of /etc/rancher/k3s/agent-token)" \
    serverToken "$(line_of /etc/rancher/k3s/server-token)" running "$(yes_if systemctl is-active "$unit")" \
    since "\"$(systemctl show "$unit" --property ExecMainStartTimestampMonotonic --value)\"" \
    version "$(json_text "$([[ ! -x /usr/local/bin/k3s ]] || k3s_version)")" member "$member" secrets "$secrets" releases "$releases"
}

main "$@"
