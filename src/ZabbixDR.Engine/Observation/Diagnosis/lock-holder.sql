-- The session at the head of the longest wait for a lock in database $1, if a statement has run for 15 s. A prepared
-- transaction has the process id 0. Statements can have secrets, so none is read.
SELECT blocker.pid, concat_ws(', ', 'role ' || holder.usename, nullif(holder.application_name, ''), holder.state),
    extract(epoch FROM now() - waiter.query_start)::int
FROM pg_stat_activity waiter
    CROSS JOIN unnest(pg_blocking_pids(waiter.pid)) blocker (pid)
    LEFT JOIN pg_stat_activity holder ON holder.pid = blocker.pid
WHERE waiter.datname = $1 AND waiter.wait_event_type = 'Lock' AND waiter.query_start < now() - interval '15 s'
    AND holder.wait_event_type IS DISTINCT FROM 'Lock'
ORDER BY waiter.query_start LIMIT 1
