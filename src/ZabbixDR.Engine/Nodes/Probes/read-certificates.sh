# shellcheck shell=dash
# Takes pairs of a certificate file and its key file, which may be empty. For each pair, it prints a line with "#" and
# the reason why the pair cannot be loaded, if there is one, and then the certificates. It prints nothing of a key.
# Without openssl, or if the key has a password, the key is not compared with the certificate.
unreadable() {
    [ -e "$1" ] || { echo "$1 does not exist, or is hidden from $(id -un)"; return; }
    [ -r "$1" ] || { echo "$(id -un) may not read $1"; return; }
    return 1
}
fault() {
    unreadable "$1" && return
    [ -n "$2" ] || return
    unreadable "$2" && return
    grep -q 'PRIVATE KEY' -- "$2" || { echo "$2 holds no private key"; return; }
    ours=$(exec openssl pkey -pubout -passin pass: -in "$2" 2>/dev/null) || return
    theirs=$(exec openssl x509 -pubkey -noout -in "$1" 2>/dev/null) || return
    [ "$ours" = "$theirs" ] || echo "the key $2 belongs to another certificate"
}
while [ $# -gt 1 ]; do
    printf '#'
    fault "$1" "$2"
    echo
    sed -n '/^-----BEGIN CERTIFICATE-----/,/^-----END CERTIFICATE-----/{/^#/d;p}' -- "$1" 2>/dev/null
    echo
    shift 2
done
