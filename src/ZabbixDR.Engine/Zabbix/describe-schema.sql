-- Sets psql's variables to what the scripts that write Zabbix's configuration know of its tables. What differs between
-- versions comes from the catalog. TableKinds.cs adds the kinds of tables. Variable of psql: schema, Zabbix's schema.
WITH columns (name) AS (
    SELECT format('%s.%s', relname, attname) FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
    WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relkind = 'r' AND NOT attisdropped
)
SELECT
    -- From 7.0 on, servers learn of changes from a log, and user rights are kept calculated.
    'changelog.objectid' IN (TABLE columns) AS has_changelog,
    'hgset.hash' IN (TABLE columns) AS has_sets,

    -- From 8.0 on, a task of the housekeeper names an object, a trigger has its state in a table of its own, and the
    -- templates of each host and item are kept calculated.
    'housekeeper.objectid' IN (TABLE columns) AS has_object_tasks,
    CASE WHEN 'trigger_rtdata.value' IN (TABLE columns) THEN 'trigger_rtdata' ELSE 'triggers' END AS trigger_states,
    'host_template_cache.hostid' IN (TABLE columns) AS has_template_caches,

    -- What Zabbix writes by itself, as TABLE.COLUMN. It comes back with a deleted row, and is otherwise left as it is.
    '^(\w+_rtdata\.\w+|profiles\.\w+|triggers\.(value|state|lastchange|error)'
        || '|hosts\.(maintenanceid|maintenance_\w+|lastaccess|auto_compress)'
        || '|interface\.(available|error|errors_from|disable_until)|users\.(attempt_\w+|ts_provisioned)'
        || '|token\.lastaccess|services\.status|report\.(state|lastsent|info)|(drules|httptest)\.(error|nextcheck)'
        || '|\w+_discovery\.(lastcheck|ts_delete|ts_disable)|config\.(dbversion_status|server_status))$' AS runtime,

    -- What follows from another column.
    '^(\w+\.name_upper|item_rtname\.\w+)$' AS derived \gset
