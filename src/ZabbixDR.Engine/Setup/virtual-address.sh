# shellcheck shell=sh
# Prints the host's name, and the virtual addresses and unicast peers in keepalived's folder $1. The files may have
# passwords, so it prints nothing else of them.
echo "host $(uname -n)"
find -L "$1" -type f -name '*.conf' -exec cat {} + 2>/dev/null | sed 's/[#!].*//; s/[{}]/ & /g' | awk '{
    for (i = 1; i <= NF; i++) {
        if ($i ~ /^virtual_ipaddress/) block = "virtual"
        else if ($i == "unicast_peer") block = "peer"
        else if ($i == "}") block = ""
        else if (block != "" && $i ~ /^[0-9a-fA-F]*[.:][0-9a-fA-F.:]+(\/[0-9]+)?$/) {
            sub(/\/.*/, "", $i)
            print block, $i
        }
    }
}'
