#!/bin/sh
# Starts the stand-in for the Pulumi plugin under whose name it is called; see the links in bin/.
here=$(dirname "$(readlink -f "$0")")
exec node --require "$here/../../../node_modules/tsx/dist/cjs/index.cjs" "$here/main.ts" "${0##*-}" "$@"
