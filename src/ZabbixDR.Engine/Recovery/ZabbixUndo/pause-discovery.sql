-- Each run of discovery reads its filter first (lld_filter_load in lld.c). A run with the wrong filter would wait for
-- the locks of the undo, and then delete what has just come back. So new runs wait before they read the filter, and
-- those under way get time to end before anything else is locked.
-- Variable of psql: schema, Zabbix's schema.
LOCK TABLE :"schema".item_condition IN ACCESS EXCLUSIVE MODE;
SELECT pg_sleep(10) \gset
