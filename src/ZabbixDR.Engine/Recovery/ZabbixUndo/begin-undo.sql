-- Begins the transaction that undoes transactions of Zabbix. No trigger runs in it, and no foreign key deletes or
-- changes other rows: the tables' owner can make both. NOT IN takes quadratic time once its rows exceed work_mem.
SET LOCAL session_replication_role = replica;
SET LOCAL lock_timeout = '1min';
SET LOCAL jit = off;
SET LOCAL work_mem = '64MB';

-- The verbs of the warnings. A preview writes nothing.
SELECT * FROM (
    VALUES (FALSE, 'is', 'can', 'works', 'applies'), (TRUE, 'would be', 'could', 'would work', 'would apply')
) verbs (is_conditional, "is", can, works, applies) WHERE is_conditional = :is_preview \gset

-- A table holds its locks until the commit, also if it is dropped. New tables for each undone transaction would fill
-- the server's lock table, which Zabbix needs too. So they are made once, and emptied. The script that fills a table
-- explains it. The operation of a restored row is that of Zabbix's change log: 1 for new, 2 for changed, 3 for removed.
CREATE TEMP TABLE deleted (
    id int PRIMARY KEY, number int, relname text, state text, needs int[], content jsonb, is_there bool DEFAULT FALSE);
CREATE TEMP TABLE inserted (number int, relname text, content jsonb, key jsonb);
CREATE TEMP TABLE changes (id int, name text, new jsonb);
CREATE TEMP TABLE restored (relname text, operation int, content jsonb);
CREATE TEMP TABLE warnings (warning text);
CREATE TEMP TABLE primary_keys (relname text, columns text[]);
CREATE TEMP TABLE old_keys (id int, relname text, key jsonb);
CREATE TEMP TABLE pairs (id int, content jsonb);
CREATE TEMP TABLE tables (number int, relname text, relation regclass, count bigint);
CREATE TEMP TABLE keys (
    key bigint, child text, parent text, target oid, columns text[], targets text[], applies jsonb, kind text,
    mode text, lookup text);
CREATE TEMP TABLE all_keys (LIKE keys);
CREATE TEMP TABLE used (relation regclass);
CREATE TEMP TABLE twins (id int, relname text, old text, new bigint);
CREATE TEMP TABLE refs (id int, key bigint, kind text, target oid, value jsonb, referred int, is_there bool);
CREATE TEMP TABLE edges (cause int, effect int, rule text);
CREATE TEMP TABLE orphans (id int, key bigint);
CREATE TEMP TABLE away (id int PRIMARY KEY, is_gone bool);
CREATE TEMP TABLE concerned (id int);
CREATE TEMP TABLE chosen (id int);
CREATE TEMP TABLE emptied (id int, child text, own text, mode text);
CREATE TEMP TABLE present (relname text, key jsonb, content jsonb);
CREATE TEMP TABLE fields (id int, relname text, key jsonb, name text, old jsonb, is_conflict bool, label text);
CREATE TEMP TABLE patches (relname text, key jsonb, patch jsonb);
CREATE TEMP TABLE referrers (relation regclass, child text, parent text, search text, is_recorded bool);
CREATE TEMP TABLE obstacles (obstacle text, host text);
CREATE TEMP TABLE conflicts (conflict text, is_of_field bool);
CREATE TEMP TABLE duplicates (relname text, key text, old jsonb, new jsonb);
CREATE TEMP TABLE back (host text, name text, is_proxy bool);
CREATE TEMP TABLE renamed (hostid bigint, host text);
CREATE TEMP TABLE members (owner bigint, part bigint);
CREATE TEMP TABLE hashes (owner bigint, hash text);
CREATE TEMP TABLE new_sets (id bigint, hash text, owner bigint);
CREATE TEMP TABLE granted (hgsetid bigint, ugsetid bigint, permission int);
CREATE TEMP TABLE heirs (hostid bigint);
CREATE TEMP TABLE inherited (itemid bigint);
CREATE TEMP TABLE added (object int, objectid bigint, operation int);
CREATE TEMP TABLE disabled (actionid bigint, name text, is_complete bool);
CREATE TEMP TABLE linked (hostid bigint, host text, templateid bigint, template text);
CREATE TEMP TABLE removed_objects (object int, objectid bigint, field text);
CREATE INDEX ON refs (key);
CREATE INDEX ON edges (cause);
CREATE INDEX ON edges (effect) WHERE rule = 'last';
CREATE INDEX ON present (relname);
SELECT string_agg(oid::regclass::text, ', ') AS work_tables
FROM pg_class WHERE relnamespace = pg_my_temp_schema() AND relkind = 'r' \gset
