#!/bin/sh
# Patroni calls this with the event, the role and the cluster's name.
echo "$(date -Is) $*" >>/pg/log/patroni/callback.log
[ "$1" != on_role_change ] || /usr/pgsql/bin/psql -Xqc CHECKPOINT
