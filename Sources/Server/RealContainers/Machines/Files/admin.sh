#!/bin/bash
# The administration commands of a node's real machine are links to this script. It passes them to the lab, after doing
# the part that only the machine can.
lab=/run/swarmlab
name=${0##*/}

fail() {
  echo "$1" >&2
  exit "${2:-1}"
}

require_root() { [ "$EUID" = 0 ] || fail "$name: only root can do this: use sudo"; }

# Runs the image's own program of this name.
run_original() { PATH=/usr/sbin:/usr/bin:/sbin:/bin exec "$name" "$@"; }

# Tools wait for a reboot by reading the kernel's boot ID, which never changes. This comes first, to keep `cat` quick.
if [ "$name" = cat ]; then run_original "${@/#\/proc\/sys\/kernel\/random\/boot_id//run/boot_id}"; fi

# Other machines reach only the folders that are on the node's disk.
share_exports() {
  local folder
  [ -f /etc/exports ] || return 0
  while read -r folder _; do
    folder=${folder//\"/}
    [[ $folder = /* ]] || continue
    [ -d "$folder" ] || fail "exportfs: Failed to stat $folder: No such file or directory"
    bash $lab/disk.sh share find "$folder" >/dev/null || exit
  done </etc/exports
}

# The lab reads only what is on the node's disk, and these two come from the image.
share_settings_of_docker() {
  local unit=/usr/lib/systemd/system/docker.service authorities=/usr/local/share/ca-certificates
  [[ -L $unit || ! $unit -nt /var/lib/swarmlab/installed ]] || bash $lab/disk.sh share find $unit >/dev/null
  [ -L $authorities ] || ! compgen -G "$authorities/*.crt" >/dev/null || bash $lab/disk.sh share find $authorities >/dev/null
}

# Runs gpg on a keyring that apt trusts. Source: apt-key(8).
run_gpg_for_apt() (
  keyring=/etc/apt/trusted.gpg.d/apt-key.gpg
  home=$(mktemp -d)
  trap 'rm -rf "$home" "$keyring~"; [ -s "$keyring" ] || rm "$keyring"' EXIT
  (umask 022 && : >>"$keyring")
  gpg --batch --homedir "$home" --trust-model always --no-default-keyring --keyring "gnupg-ring:$keyring" "$@"
)

# The clock is the lab's, and the time zone is the machine's.
run_timedatectl() {
  local zones=/usr/share/zoneinfo zone status time
  if [ "${1:-}" = set-timezone ]; then
    require_root
    [ -f "$zones/${2:-}" ] || fail "Failed to set time zone: Invalid or not installed time zone '${2:-}'"
    exec ln -sf "$zones/$2" /etc/localtime
  fi
  zone=$(readlink /etc/localtime) || zone=UTC
  status=$($lab/lab timedatectl "$@") || exit
  time=$(sed -n 's/.*Universal time: //p' <<<"$status")
  sed -e "s|Local time: .*|Local time: $(LC_ALL=C date -d "$time" '+%a %F %T %Z')|" \
    -e "s|Time zone: .*|Time zone: ${zone#"$zones"/} ($(date -d "$time" '+%Z, %z'))|" <<<"$status"
  exit
}

# A script that tunes the kernel should go on, so this only shows the settings.
run_sysctl() {
  [[ " $* " = *@(=|" -"*([a-z])[pf]|--load|--system)* ]] || run_original "$@"
  require_root
  echo "swarmlab: a machine has your engine's kernel, so these settings have no effect" >&2
  run_original --dry-run --ignore "$@"
}

# shellcheck source=/dev/null
case $name in
  chgrp | chown | cp | df | du | find | mount | mountpoint | tar | umount) . $lab/mounts.sh ;;
  firewall-cmd | iptables | iptables-restore | iptables-save | netfilter-persistent | ufw) . $lab/firewall.sh ;;
  sysctl) run_sysctl "$@" ;;
  # The lab's own key opens every machine, so the script would find each key installed already.
  ssh-copy-id) run_original -f "$@" ;;
  # Debian has dropped these two, which older instructions for Docker use.
  add-apt-repository) [[ $* = *docker* ]] || fail "add-apt-repository: a node runs Debian, so write the source to /etc/apt/sources.list.d" ;;
  apt-key)
    case ${1:-} in
      add) require_root && run_gpg_for_apt --quiet --import "${2:-}" && echo OK ;;
      adv) require_root && run_gpg_for_apt "${@:2}" ;;
      *) $lab/lab apt-key "$@" ;;
    esac
    exit
    ;;
  apt | apt-cache | apt-get | apt-mark) exec bash $lab/apt.sh "$name" "$@" ;;
  systemctl | service | journalctl)
    if [[ " $* " = *" nfs-"* && $EUID = 0 ]]; then share_exports; fi
    [ $EUID != 0 ] || share_settings_of_docker
    exec bash $lab/services.sh "$name" "$@"
    ;;
  exportfs) require_root && share_exports ;;
  # The kernel keeps the name that the machine has booted with.
  hostname)
    [ $# = 0 ] && [ -s /etc/hostname ] && exec cat /etc/hostname
    [[ $# = 1 && $1 != -* ]] || run_original "$@"
    require_root && exec $lab/lab hostnamectl set-hostname "$1"
    ;;
  timedatectl) run_timedatectl "$@" ;;
  halt | poweroff | reboot | shutdown) require_root && share_settings_of_docker ;;
esac
exec $lab/lab "$name" "$@"
