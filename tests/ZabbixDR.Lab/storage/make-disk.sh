#!/bin/sh
# Packs a host that is off into the disk of a guest; called as: make-disk.sh FOLDER LAYERS ADDRESS GATEWAY SELINUX
# It needs a mount namespace of its own.
set -eu
folder=$1 layers=$2 address=$3 gateway=$4 selinux=$5
scratch=$folder/packing root=$folder/root
rm -rf "$scratch"
mkdir -p "$scratch/upper" "$scratch/work" "$root"
mount -t overlay overlay \
    -o "lowerdir=$layers,upperdir=$scratch/upper,workdir=$scratch/work,redirect_dir=on,metacopy=on" "$root"

cat >"$root/etc/systemd/system/lab-network.service" <<END
[Unit]
DefaultDependencies=no
Before=sysinit.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/ip address add $address/24 dev vec0
ExecStart=/usr/bin/ip link set vec0 up
ExecStart=/usr/bin/ip route add default via $gateway
END
mkdir -p "$root/etc/systemd/system/sysinit.target.wants" "$root/etc/systemd/system-generators" "$root/mnt/backup"
ln -s ../lab-network.service "$root/etc/systemd/system/sysinit.target.wants/"
# Each one is a process at every daemon-reload, and processes are slow in a guest.
for generator in "$root"/usr/lib/systemd/system-generators/*; do
    case ${generator##*/} in
        systemd-fstab-generator) ;;
        *) ln -s /dev/null "$root/etc/systemd/system-generators/${generator##*/}" ;;
    esac
done

if [ "$selinux" = 1 ]; then
    chroot "$root" setfiles -m /etc/selinux/default/contexts/files/file_contexts /
else
    echo SELINUX=disabled >"$root/etc/selinux/config"
fi
mkfs.ext4 -q -F -E nodiscard -d "$root" "$folder/disk.part" 6G
umount "$root"
rm -rf "$scratch"
mv "$folder/disk.part" "$folder/disk"
