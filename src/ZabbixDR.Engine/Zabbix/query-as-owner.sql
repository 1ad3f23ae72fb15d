-- Prints the result of a query that returns one column of text. Variables of psql: query; owner, the role that runs it.
-- Planning the query can run functions of the owner. After SET ROLE alone, they could take the superuser's role back;
-- within a SECURITY DEFINER function they cannot. The rollback removes the function, and whatever they have set.
BEGIN;
SET LOCAL lock_timeout = '1min';
SET LOCAL jit = off;
CREATE FUNCTION pg_temp.as_owner(query text) RETURNS SETOF text LANGUAGE plpgsql SECURITY DEFINER
    AS 'BEGIN RETURN QUERY EXECUTE query; END';
ALTER FUNCTION pg_temp.as_owner OWNER TO :owner;
SET LOCAL ROLE :owner;
SET TRANSACTION READ ONLY;
SELECT * FROM pg_temp.as_owner(:'query');
ROLLBACK;
