#!/bin/sh
# Prints a line for each path: the type and the source of its file system, and then what it is stored on: the file
# system's device number, its ZFS pool, and the disks below its partitions, volumes and loop devices.
# It needs no privilege. A path that is missing, or that hangs, counts as part of the mount above it.
disks() (
    device=$(readlink -e -- "$1") || exit 0
    [ ! -e "$device/partition" ] || device=${device%/*}
    printf ' disk:%s' "${device##*/}"
    for lower in "$device"/slaves/*; do disks "$lower"; done
    if read -r file 2>/dev/null <"$device/loop/backing_file"; then
        printf ' %s' "$(describe "$file" | cut -d ' ' -f 3-)"
    fi
)

describe() (
    real=$(timeout -s KILL 2 realpath -m -- "$1" 2>/dev/null) || real=$1
    WANTED=$real/ awk '
        { gsub(/\\040/, " ", $5) }
        ($5 == "/" || index(ENVIRON["WANTED"], $5 "/") == 1) && length($5) >= longest {
            longest = length($5)
            for (at = 7; $at != "-"; at++) continue
            found = $3 " " $(at + 1) " " $(at + 2)
        }
        END { print found }' /proc/self/mountinfo | {
        read -r number type source
        printf '%s %s device:%s' "$type" "${source:--}" "$number"
        disks "/sys/dev/block/$number"

        # Btrfs and ZFS have device numbers of their own.
        case $type in
        btrfs) source=$(readlink -m -- "$source") && disks "/sys/class/block/${source##*/}" ;;
        zfs) printf ' pool:%s' "${source%%/*}" ;;
        esac
        echo
    }
)

for path; do describe "$path"; done
