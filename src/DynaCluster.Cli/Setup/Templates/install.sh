#!/bin/sh
# Installs and starts the node @HOST@. Run it as root on that machine. On a machine that has the node, it updates the
# certificates and the unit, keeps the settings and the keys, and does not restart the node.
#   --new-cluster  The first node may create an empty cluster. Never use this option to replace a machine.
#   --remove-copy  Delete this directory, which has secrets, when the node is installed.
set -eu
cd "$(dirname "$0")"
host='@HOST@'
binary='@BINARY@'
data='@DATA@'
shared='@SHARED@'
target=/etc/dynacluster
unit=/etc/systemd/system/dynacluster.service
packaged=/usr/lib/dynacluster/dynacluster

fail() {
  echo "$*" >&2
  exit 1
}

as_service() { runuser -u dynacluster -- "$@"; }

# Prints the certificates of a file, one on each line. The newest CA is the first.
certificates() { tr -d '\r\n' <"$1" | sed 's/-----END CERTIFICATE-----/\n/g' | sed 's/.*BEGIN CERTIFICATE-----//'; }

# Succeeds if the file $2 has the newest CA of the file $1.
has_newest() { [ -f "$1" ] && certificates "$2" | grep -qxF "$(certificates "$1" | head -n 1)"; }

check_installed() {
  remedy="If this is $host, stop the unit, move $target and the content of $data elsewhere, and run this script again."
  grep -sqE "advertise\"?[: ]+\"?$host(\"|,|\$)" "$target/dynacluster.json" ||
    fail "$target has the settings of another node, and was not changed. $remedy"
  cmp -s master.key "$target/master.key" || has_newest "$target/certs/ca.crt" certs/ca.crt ||
    fail "$target belongs to another cluster, and was not changed. $remedy"
}

check_unused() {
  for name in "$(uname -n)" $(hostname -I 2>/dev/null); do
    if grep '"join"' dynacluster.json | grep -qF -e "\"$name:" -e ",$name:" -e "[$name]:"; then
      fail "This machine is $name, but these are the files of $host. Use the directory of $name."
    fi
  done

  # A node keeps the cluster that its data belongs to. That of another encrypted cluster fails for lack of its key.
  if [ -n "$(ls -A "$data/groups" 2>/dev/null)" ] && [ ! -e "$data/dynacluster.keys" ]; then
    fail "$data has unencrypted data, so it is not of this cluster. Stop its server, move the content elsewhere, and" \
      "run this script again."
  fi
}

# A directory that nobody has used yet is given to the user, who may not have existed before this script ran.
prepare() {
  if findmnt --fstab "$1" >/dev/null 2>&1 && ! mountpoint -q "$1"; then
    fail "$1 is not mounted. Mount it, and run this script again."
  fi
  [ -d "$1" ] || fail "$1 does not exist. Mount the share there, and run this script again."
  if ! as_service test -w "$1" && [ -z "$(find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found)" ]; then
    chown dynacluster: "$1" || true
  fi
  as_service test -w "$1" ||
    fail "The user dynacluster (ID $(id -u dynacluster)) cannot write to $1. Make it the owner, and run this script again."
}

# The service may read its settings, but must not change what systemd and this script read as root.
protect() {
  chown -R -h root:dynacluster "$1"
  chmod -R u=rwX,g=rX,o= "$1"
  for name in environment certs; do
    [ ! -L "$1/$name" ] || fail "$1/$name is a symbolic link. Check where it leads, and replace it with a copy."
  done
}

# Replaces these files of the certificate directory, as close together as possible.
replace() {
  for name; do install -m 0640 -g dynacluster "certs/$name" "$target/certs/$name.new"; done
  sync "$target"/certs/*.new
  for name; do mv "$target/certs/$name.new" "$target/certs/$name"; done
  sleep 3 # the node reads them every 2 s, and the next machine may depend on that
}

# Takes at most one step of replacing the CA, because all machines must have taken a step before the next one begins.
update_certificates() {
  if ! has_newest "$target/certs/ca.crt" certs/ca.crt; then
    unfinished="The certificates were not changed, because this copy lacks the CA that the node trusts. Use a current"
    unfinished="$unfinished copy. If you have dropped that CA too early, see \"Replace the CA\" in the manual."
  elif cmp -s certs/tls.crt "$target/certs/tls.crt" && cmp -s certs/tls.key "$target/certs/tls.key"; then
    cmp -s certs/ca.crt "$target/certs/ca.crt" || { replace ca.crt && echo "Installed the new ca.crt."; }
  elif ! has_newest certs/ca.crt "$target/certs/ca.crt"; then
    replace ca.crt
    unfinished="Installed only the new CA. When all nodes, load balancers and clients have it, run this script again to"
    unfinished="$unfinished install the new certificate."
  else
    replace tls.key tls.crt
    echo "Installed the new certificate."
    cmp -s certs/ca.crt "$target/certs/ca.crt" ||
      unfinished="The old CA is still trusted. When all nodes have the new certificate, run this script again."
  fi
}

install_unit() {
  if [ -x "$packaged" ]; then rm -f "$unit"; else install -m 0644 dynacluster.service "$unit"; fi
  install -d -m 0755 "$unit.d"
  { cat node.conf && printf 'ExecStart=\nExecStart=%s\n' "$binary"; } >"$unit.d/node.new"
  chmod 0644 "$unit.d/node.new"
  mv "$unit.d/node.new" "$unit.d/node.conf"
  systemctl daemon-reload
  systemctl --quiet reenable dynacluster
}

# The package has its own dyna, which a link from an earlier run would hide.
link_dyna() {
  link=/usr/local/bin/dyna
  if [ -x "$packaged" ]; then
    if [ -L "$link" ] && [ "$(readlink "$link")" = "$archived_dyna" ]; then rm "$link"; fi
  elif [ -x "$archived_dyna" ] && [ ! -e "$link" ]; then
    ln -sf "$archived_dyna" "$link"
  fi
}

creates="" removes="" unfinished="" archived_dyna=${binary%/*}/dyna
for option; do
  case $option in
    --new-cluster) creates=yes ;;
    --remove-copy) removes=yes ;;
    *) fail "usage: install.sh [--new-cluster] [--remove-copy]" ;;
  esac
done
[ -z "$creates" ] || [ -e bootstrap ] || fail "Only the first of the hosts creates the cluster. Omit --new-cluster here."
[ -z "$removes" ] || [ ! -d ../../secrets ] || fail "This directory is the original, not a copy. Omit --remove-copy."
[ "$(id -u)" = 0 ] || fail "Run this script as root."
if [ "$binary" = @BINARY_DEFAULT@ ] && [ -x "$packaged" ]; then binary=$packaged; fi
[ -x "$binary" ] ||
  fail "The server is not installed. Install the Debian package, or put it at $binary, and run this script again."
if [ -e "$target" ]; then check_installed; else check_unused; fi

# The nodes share the archive's files, so their users need the same id.
id dynacluster >/dev/null 2>&1 ||
  useradd --uid 8420 --user-group --no-create-home --home-dir "$target" --shell /usr/sbin/nologin dynacluster
for directory in $shared; do prepare "$directory"; done
[ -d "$data" ] || findmnt --fstab "$data" >/dev/null 2>&1 || install -d -m 0700 "$data"
prepare "$data"
as_service chmod 0700 "$data"

if [ -e "$target" ]; then
  protect "$target"
  update_certificates
  cmp -s dynacluster.json "$target/dynacluster.json" ||
    echo "Kept $target/dynacluster.json, which differs from this copy."
else
  rm -rf "$target.new"
  (umask 077 && cp -RL . "$target.new")
  (cd "$target.new" && rm -f install.sh dynacluster.service node.conf bootstrap)
  protect "$target.new"
  sync
  mv "$target.new" "$target"
fi
install_unit
link_dyna

if [ -n "$creates" ]; then
  install -d -m 0700 -o dynacluster /run/dynacluster
  as_service touch /run/dynacluster/bootstrap
fi

# A waiting node looks for that file only when it starts, and a member deletes it then.
if [ -z "$creates" ] && systemctl --quiet is-active dynacluster; then
  echo "The node is running. A changed unit or program takes effect at its next restart."
else
  systemctl restart dynacluster
  sleep 2 # invalid settings end the process at once
  systemctl --quiet is-active dynacluster ||
    fail "The node did not start. 'journalctl -u dynacluster' says why. Correct that, and run this script again."
  echo "The node is starting, which 'journalctl -u dynacluster' shows."
  [ -n "$creates" ] || echo "It waits for the other hosts. A new cluster also needs --new-cluster on the first host."
fi
[ -z "$unfinished" ] || fail "$unfinished"
if [ -n "$removes" ]; then rm -r "$PWD"; else echo "If $PWD is a copy, delete it, because it has secrets."; fi
