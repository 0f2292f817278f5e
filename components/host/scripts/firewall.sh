# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh assigns the folder
# Sourced: the cluster's rules in ufw and firewalld. Needs lib.sh. A rule is noted before it is added, and
# only noted rules are removed: one that the owner had before stays.

# One rule a line, as TOOL ARGUMENTS.
readonly added_rules=$state_dir/firewall-added
# The input of ports.sh, for a later look at rules that had to stay.
# shellcheck disable=SC2034 # read by who sources this
readonly wanted_rules=$state_dir/firewall-wanted

ufw_is_on() { command -v ufw >/dev/null && grep -qsx 'ENABLED=yes' /etc/ufw/ufw.conf; }
firewalld_is_on() { command -v firewall-cmd >/dev/null && systemctl is-active --quiet firewalld; }

# As `ufw show added` prints them. Usage: ufw_rules SOURCE pods|services|tcp|udp [PORT,PORT]
ufw_rules() {
  local ports
  case $2 in
    pods) printf 'ufw %s\n' "allow from $1" "route allow from $1" "route allow to $1" ;;
    services) say "ufw allow from $1" ;;
    *)
      # A rule takes 15 ports.
      tr , '\n' <<<"$3" | xargs -n 15 | tr ' ' , | while read -r ports; do
        if [[ $1 == any ]]; then say "ufw allow $ports/$2"; else say "ufw allow from $1 to any port $ports proto $2"; fi
      done
      ;;
  esac
}

# Each is `firewalld ZONE KIND VALUE`. Usage: firewalld_rules ZONE SOURCE pods|services|tcp|udp [PORT,PORT]
firewalld_rules() {
  local port
  [[ $3 == tcp || $3 == udp ]] || { say "firewalld trusted source $2" && return; }
  for port in ${4//,/ }; do
    if [[ $2 == any ]]; then
      say "firewalld $1 port $port/$3"
    else
      say "firewalld $1 rich-rule rule family=\"ipv4\" source address=\"$2\" port port=\"$port\" protocol=\"$3\" accept"
    fi
  done
}

# The rules that the firewalls which are on must have. Usage: firewall_rules ADDRESS
firewall_rules() {
  local source kind ports zone="" has_ufw
  has_ufw=$(yes_if ufw_is_on)
  if firewalld_is_on; then
    zone=$(firewall-cmd --get-zone-of-interface "$(interface_of "$1")" 2>/dev/null) || zone=$(firewall-cmd --get-default-zone)
  fi
  while read -r source kind ports; do
    [[ $has_ufw == false ]] || ufw_rules "$source" "$kind" "$ports"
    [[ -z $zone ]] || firewalld_rules "$zone" "$source" "$kind" "$ports"
  done
}

# What the firewalls have of the kinds above, in the same words.
present_rules() {
  local zone
  if command -v ufw >/dev/null; then ufw show added | sed -n "s/ comment '.*'\$//; /^ufw /p"; fi
  firewalld_is_on || return 0
  firewall-cmd --permanent --list-all-zones | awk '
    /^[^ \t]/ { zone = $1 }
    $1 == "sources:" || $1 == "ports:" { for (i = 2; i <= NF; i++) print "firewalld", zone, substr($1, 1, length($1) - 2), $i }
    $1 == "rule" { $1 = $1; print "firewalld", zone, "rich-rule", $0 }'
}

# No reload of firewalld: it would drop the rules that Podman and Docker have added since its start.
# Usage: change_rule add|remove RULE
change_rule() {
  local tool zone kind value words
  read -r tool zone kind value <<<"$2"
  if [[ $tool == ufw ]]; then
    read -ra words <<<"${2#ufw }"
    if [[ $1 == add ]]; then
      ufw "${words[@]}" comment bramble
    elif ! command -v ufw; then
      return 0
    elif [[ ${words[0]} == route ]]; then
      ufw route delete "${words[@]:1}"
    else
      ufw delete "${words[@]}"
    fi
  elif firewalld_is_on; then
    firewall-cmd --quiet --zone "$zone" "--$1-$kind" "$value" && firewall-cmd --quiet --permanent --zone "$zone" "--$1-$kind" "$value"
  elif command -v firewall-offline-cmd; then
    firewall-offline-cmd --zone "$zone" "--$1-$kind" "$value"
  fi >/dev/null
}

# A ufw that is enabled but has not been loaded saves a change, and then fails.
ufw_has() { [[ $1 == ufw* ]] && grep -Fqx -- "$1" <<<"$(present_rules)"; }

# Usage: open_firewall RULES
open_firewall() {
  local rule present
  [[ -n $1 ]] || return 0
  present=$(present_rules)
  while read -r rule <&3; do
    ! grep -Fqx -- "$rule" <<<"$present" || continue
    change "add $rule" "$rule" missing present || continue
    if ! grep -Fqsx -- "$rule" "$added_rules"; then
      mkdir -p "$state_dir"
      say "$rule" >>"$added_rules"
      sync "$added_rules"
    fi
    change_rule add "$rule" || ufw_has "$rule" || fail "the firewall refuses '$rule': add it by hand to see why"
  done 3<<<"$1"
}

# Removes the noted rules, but for those given. Usage: close_firewall RULES
close_firewall() {
  local rule noted
  [[ -s $added_rules ]] || return 0
  noted=$(<"$added_rules")
  while read -r rule <&3; do
    ! grep -Fqx -- "$rule" <<<"$1" || continue
    change "remove $rule" "$rule" present removed || continue
    change_rule remove "$rule" || { [[ $rule == ufw* ]] && ! ufw_has "$rule"; } ||
      fail "the firewall keeps '$rule': remove it by hand to see why"
    awk -v rule="$rule" '$0 != rule' "$added_rules" | install_text "$added_rules" 0600 >/dev/null
  done 3<<<"$noted"
}
