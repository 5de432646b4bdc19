#!/bin/sh
# Installs and starts the node @HOST@. Run it as root on that machine. It keeps an existing installation.
# With --new-cluster, the first node may create an empty cluster. Never use that option to replace a machine.
set -eu
cd "$(dirname "$0")"
binary='@BINARY@'
archive='@ARCHIVE_DIRECTORY@'
target=/etc/dynacluster
unit=/etc/systemd/system/dynacluster.service

fail() {
  echo "$1" >&2
  exit 1
}

case "$*" in
  "") ;;
  --new-cluster) [ -e bootstrap ] || fail "Only the first of the hosts creates the cluster. Omit --new-cluster here." ;;
  *) fail "usage: install.sh [--new-cluster]" ;;
esac
[ "$(id -u)" = 0 ] || fail "Run this script as root."
[ -x "$binary" ] || fail "$binary does not exist. Unpack a release of DynaCluster there, and run this script again."

# The nodes share the archive's files, so their users need the same id.
id dynacluster >/dev/null 2>&1 ||
  useradd --uid 8420 --user-group --no-create-home --home-dir "$target" --shell /usr/sbin/nologin dynacluster
[ -z "$archive" ] || runuser -u dynacluster -- test -w "$archive" ||
  fail "The user dynacluster cannot write to $archive. Mount the share, run 'chown dynacluster $archive', and retry."

if [ -e "$target" ]; then
  for file in dynacluster.json master.key; do
    cmp -s "$file" "$target/$file" || fail "$target has another $file, and was not changed. Check that this is @HOST@."
  done
else
  rm -rf "$target.new"
  (umask 077 && cp -R . "$target.new")
  rm -f "$target.new/install.sh" "$target.new/dynacluster.service" "$target.new/bootstrap"
  chown -R dynacluster: "$target.new"
  sync
  mv "$target.new" "$target"
fi

[ -e "$unit" ] || install -m 0644 dynacluster.service "$unit"
systemctl daemon-reload
if [ $# -gt 0 ]; then
  install -m 0600 -o dynacluster bootstrap "$target/bootstrap"
  systemctl try-restart dynacluster # a waiting node looks for the file only when it starts
fi
systemctl enable --now dynacluster
echo "The node is starting, which 'journalctl -u dynacluster' shows. Delete $PWD, because it has secrets."
