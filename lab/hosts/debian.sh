#!/usr/bin/env bash
# Fills a folder from the packages of the release of Debian that DEBIAN_SUITE names.
# Usage: debian.sh TARGET MIRROR OPTION...      options as of mmdebstrap
set -euo pipefail

target=${1:?target folder}
mirror=${2:?mirror}
suite=${DEBIAN_SUITE:?release of Debian}
shift 2

# The machine's own apt may know a proxy, or a mirror frozen in time: pass that on.
apt_options=()
while read -r name value; do
  apt_options+=("--aptopt=$name $value")
done < <(apt-config dump 2>/dev/null |
  grep -E '^Acquire::((http|https)::Proxy|Check-Valid-Until|Check-Date) ' || true)

exec mmdebstrap --quiet --mode=root \
  --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
  ${apt_options[@]+"${apt_options[@]}"} \
  --aptopt='APT::Install-Recommends "false"' \
  --aptopt='Acquire::Languages "none"' \
  "$@" \
  "$suite" "$target" \
  "deb $mirror/debian $suite main" \
  "deb $mirror/debian $suite-updates main" \
  "deb $mirror/debian-security $suite-security main"
