# Only modules written in C: importing os and socket takes several times as long as all the rest.
import posix, select, _socket as socket, sys
def connect(family, address):
    s = socket.socket(family)
    if family != socket.AF_UNIX:
        s.settimeout(float(sys.argv[3]) if sys.argv[3:] else 10)
        s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    s.connect(address)
    s.settimeout(None)
    return s
def connect_tcp(host, port):
    host = host.encode("ascii" if max(host) < "\x80" else "idna")
    found = socket.getaddrinfo(host, port, 0, socket.SOCK_STREAM)
    for one in found:
        try: return connect(one[0], one[4])
        except OSError:
            if one is found[-1]: raise
try:
    s = connect(socket.AF_UNIX, sys.argv[1]) if len(sys.argv) == 2 else connect_tcp(sys.argv[1], int(sys.argv[2]))
except OSError as e:
    print(e.strerror or e, flush=True)
    sys.exit(1)
posix.write(1, b"ok\n")
try:
    while True:
        for fd in select.select([0, s], [], [])[0]:
            data = posix.read(0, 65536) if fd == 0 else s.recv(65536)
            # Either side's end is the end: nobody is left to hear the other.
            if not data: sys.exit(0)
            if fd == 0: s.sendall(data)
            else:
                while data: data = data[posix.write(1, data):]
except ConnectionError:
    # A reset is an end like any other. The protocol above it knows whether something is missing.
    sys.exit(0)
