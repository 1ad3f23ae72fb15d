#!/bin/sh
# An administrator runs this by hand. No unit, setting or cron job names it.
exec psql -Xc 'SELECT application_name, replay_lag FROM pg_stat_replication'
