# shellcheck shell=sh
# Sourced by ./bramble for `lab`, before Node is known to be on PATH. sudo replaces PATH, which hides
# what a user has installed in their home folder: Node from nvm, Go, micromamba and kubectl.

# Prints what the user's own shell finds. Version managers set PATH in the file for interactive shells.
ask_shell() {
  # Without a session of its own, an interactive shell would take the terminal.
  setsid --wait sudo -H -u "$SUDO_USER" timeout --signal=KILL 120 \
    "$(getent passwd "$SUDO_USER" | cut -d: -f7)" -l -i -c \
    "node -p '[[], [\"found\", path.dirname(process.execPath), process.env.PATH].join(\":\")].join(os.EOL)'" \
    </dev/null 2>/dev/null | sed -n 's/^found://p'
}

# Debian 12 and Ubuntu 24.04 have an older Node, which is why their users have another one.
has_node() {
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null
}

if [ "$(id -u)" = 0 ] && [ "${SUDO_USER:-root}" != root ]; then
  if ! has_node; then
    found=$(ask_shell)
    PATH=${found:+$found:}$PATH
  elif ! command -v go >/dev/null || ! command -v micromamba >/dev/null || ! command -v kubectl >/dev/null; then
    found=$(ask_shell)
    PATH=$PATH${found:+:$found}
  fi
  if ! has_node; then
    echo "sudo finds no Node.js 26 or newer: run this without sudo, and it calls sudo itself" >&2
    exit 1
  fi
  # Installed by root, node_modules would refuse the user's next `npm ci`.
  if [ "$(stat -c %U "${here:?}")" = "$SUDO_USER" ]; then
    sudo -H -u "$SUDO_USER" env "PATH=$PATH" node "$here/cli/ensureDependencies.cjs" || exit
  fi
fi
