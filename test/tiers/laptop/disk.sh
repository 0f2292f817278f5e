#!/usr/bin/env bash
# Makes the laptop's second disk. Its folder `home` has the clone, and Node.js where nvm puts it. Its
# folder `cache` has parts of the lab, which an emulator would take hours to build. Run it in the clone.
# Usage: disk.sh IMAGE NODE CACHE PART...      PART: a folder, relative to CACHE
set -euo pipefail

image=${1:?image} node=${2:?node} cache=${3:?cache}
files=$image.files
home=$files/home
bin=.nvm/versions/node/$("$node" --version)/bin

mkdir -p "$home/bramble" "$home/$bin" "$files/cache"
cp "$node" "$home/$bin/node"
echo "PATH=~/$bin:\$PATH" >"$home/.profile"
git ls-files -z --cached --others --exclude-standard |
  tar -c --ignore-failed-read --null --files-from - node_modules/ | tar -x -C "$home/bramble"
chown -R 1000:1000 "$home"
chmod 700 "$home"

cd "$cache"
cp -a --parents "${@:4}" "$files/cache"
# A layer names its file by the whole path.
sed -i 's|"/[^"]*/layer-|"/root/.cache/bramble/layer-|' "$files"/cache/layer-*/layer.json

mke2fs -q -t ext4 -d "$files" "$image" 40G
rm -rf --one-file-system "$files"
