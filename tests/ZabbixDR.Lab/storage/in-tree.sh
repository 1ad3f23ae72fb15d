#!/bin/sh
# Runs a program of a root tree, with a folder of this machine as its /mnt; called as: in-tree.sh TREE FOLDER PROGRAM...
# The tree stays as it is, and the mounts go with the program.

# Linux shares the processors among sessions. A container has a session for each service and login, but a whole guest
# has only one, and would starve beside other labs. So it gets about five shares.
[ ! -w /proc/self/autogroup ] || echo -7 >/proc/self/autogroup
# shellcheck disable=SC2016 # The inner shell expands them.
exec unshare --mount --propagation private sh -ec '
    tree=$1 folder=$2; shift 2
    mount --rbind /dev "$tree/dev"
    mount -t proc proc "$tree/proc"
    for place in dev/shm run tmp var/lib/nfs; do mount -t tmpfs tmpfs "$tree/$place"; done
    mount --bind "$folder" "$tree/mnt"
    exec chroot "$tree" "$@"' in-tree "$@"
