# Stands in for psql on a host that has only libpq, as that of a Zabbix server may. It takes psql's arguments, and
# prints the first value of the result.
import ctypes
import os
import sys

try:
    libpq = ctypes.CDLL("libpq.so.5")
except OSError as error:
    print(error, file=sys.stderr)
    sys.exit(127)
libpq.PQconnectdb.restype = libpq.PQexec.restype = ctypes.c_void_p
libpq.PQerrorMessage.restype = libpq.PQgetvalue.restype = ctypes.c_char_p

for option, variable in ("--host=", "PGHOST"), ("--port=", "PGPORT"), ("--username=", "PGUSER"):
    os.environ.update({variable: word[len(option):] for word in sys.argv[1:-4] if word.startswith(option)})
connection = ctypes.c_void_p(libpq.PQconnectdb(os.fsencode(sys.argv[-3])))
if libpq.PQstatus(connection) == 0:  # CONNECTION_OK
    result = ctypes.c_void_p(libpq.PQexec(connection, os.fsencode(sys.argv[-1])))
    if libpq.PQresultStatus(result) == 2:  # PGRES_TUPLES_OK
        sys.stdout.buffer.write(libpq.PQgetvalue(result, 0, 0))
        libpq.PQfinish(connection)
        sys.exit(0)
sys.stderr.buffer.write(libpq.PQerrorMessage(connection))
sys.exit(2)
