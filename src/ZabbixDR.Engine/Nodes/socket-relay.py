import os, select, socket, sys
try:
    s = socket.socket(socket.AF_UNIX) if len(sys.argv) == 2 else None
    if s: s.connect(sys.argv[1])
    else:
        s = socket.create_connection((sys.argv[1], int(sys.argv[2])), 10)
        s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    s.settimeout(None)
except OSError as e:
    print(e.strerror or e, flush=True)
    sys.exit(1)
os.write(1, b"ok\n")
try:
    while True:
        for fd in select.select([0, s], [], [])[0]:
            data = os.read(0, 65536) if fd == 0 else s.recv(65536)
            # Either side's end is the end: nobody is left to hear the other.
            if not data: sys.exit(0)
            if fd == 0: s.sendall(data)
            else:
                while data: data = data[os.write(1, data):]
except ConnectionError:
    # A reset is an end like any other. The protocol above it knows whether something is missing.
    sys.exit(0)
