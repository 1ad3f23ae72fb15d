#!/bin/sh
# Becomes one lab host; called as: boot-host.sh NSPAWN ARGUMENT...
# Its cgroup first, so that cutting its power is one write; then mounts that nobody else sees, which go when it goes.
# redirect_dir: a directory of a lower layer can be renamed, as on a host's own disk (rename(2) fails with EXDEV without it).
set -e
exec </dev/null >>"$LAB_CONSOLE" 2>&1
echo $$ >"$LAB_CGROUP/cgroup.procs"
# Each process of the host inherits it.
[ -z "${LAB_TIMER_SLACK_NS-}" ] || echo "$LAB_TIMER_SLACK_NS" >/proc/self/timerslack_ns
# A volatile overlay leaves a mark in its work folder. With that mark, the kernel refuses the next mount.
rm -rf "$LAB_WORK/work/incompat"
# shellcheck disable=SC2016 # The inner shell expands them.
exec unshare --mount --propagation private sh -ec '
    if mountpoint -q /sys/fs/cgroup; then umount -R /sys/fs/cgroup; fi
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    layers=lowerdir=$LAB_LOWER,upperdir=$LAB_UPPER,workdir=$LAB_WORK
    mount -t overlay overlay -o "$layers,redirect_dir=on${LAB_OVERLAY_OPTIONS-}" "$LAB_ROOT"
    exec "$@"' boot-host "$@"
