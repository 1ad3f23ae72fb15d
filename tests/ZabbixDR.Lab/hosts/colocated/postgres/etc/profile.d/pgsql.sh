# shellcheck shell=sh
export PATH="{{postgresPrograms}}:/pg/bin:$PATH"
export PGDATA="{{postgresData}}"
