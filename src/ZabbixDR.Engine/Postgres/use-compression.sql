-- Turns on the settings of TimescaleDB without which some versions return no row of a compressed chunk, and no error,
-- or decompress a whole chunk to add a row. Any role may set them.
SELECT format('SET %s = on', name) FROM pg_settings
WHERE name ~ '^timescaledb[.]enable_(transparent_decompression|columnarscan|optimizations|segmentwise_recompression)$'
\gexec
