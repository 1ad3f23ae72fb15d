#!/bin/bash
# Prepares a tree to be the disk of a user-mode-linux guest.
set -euo pipefail

mkdir -p /usr/lib/modules
for modules in /usr/lib/uml/modules/*; do
    mv "$modules" /usr/lib/modules/
    depmod "${modules##*/}"
done

# The server runs outside the hosts. NFS 4 needs none of the client's daemons.
systemctl --quiet mask nfs-ganesha.service nfs-ganesha-lock.service rpcbind.service rpcbind.socket nfs-blkmap.service \
    selinux-autorelabel-mark.service
sed -i 's/^SELINUX=.*/SELINUX=enforcing/' /etc/selinux/config
rm -f /.autorelabel
semodule --noreload --install /reshape/deployment.cil
