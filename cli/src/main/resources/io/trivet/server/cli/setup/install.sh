#!/bin/sh
# Starts this directory's node as the service of the Debian package.
#
# sudo sh install.sh [PACKAGE.deb]
#   PACKAGE.deb  is installed first; leave it out if the server has the package
set -eu

here=$(dirname "$0")
etc=/etc/trivet

fail() {
  echo "install.sh: $1" >&2
  exit 2
}

[ "$(id -u)" = 0 ] || fail 'run this as root'
[ $# -gt 0 ] || [ -e /usr/lib/trivet/bin/trivet ] || fail "name the package's file, or install it first"

# Only the package's template is replaced: any other file may be newer than this directory.
for file in trivet.yaml ca.crt node.crt node.key root-token; do
  [ -s "$here/$file" ] || fail "$here/$file is missing"
  if [ -s $etc/$file ] && ! cmp -s $etc/$file "$here/$file" && ! cmp -s $etc/$file /usr/lib/trivet/conf/$file; then
    fail "$etc/$file differs from $here/$file, so nothing was changed; remove it if this one is to replace it"
  fi
done

if [ $# -gt 0 ]; then
  package=$(realpath -e "$1")
  apt-get install --yes "$package"
fi
install -m 600 -o trivet -g trivet "$here/node.key" "$here/root-token" $etc
install -m 644 "$here/ca.crt" "$here/node.crt" "$here/trivet.yaml" $etc
/usr/lib/trivet/bin/trivet server --check --config $etc/trivet.yaml
systemctl daemon-reload # the service waits for the disk of data_dir
systemctl start trivet
echo "The node has started. Its files are in $etc, so you may delete $here."
