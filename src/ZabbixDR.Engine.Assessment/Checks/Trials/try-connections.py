# Opens the connections that standard input lists as JSON, in parallel, and prints an outcome and a text for each.
# It uses only the standard library of Python 3.6.
import base64
import http.client
import json
import socket
import ssl
import struct
import sys
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

TIMEOUT = int(sys.argv[1])
PARTIAL_CHAIN = 0x80000  # OpenSSL's X509_V_FLAG_PARTIAL_CHAIN


class Refused(Exception):
    pass


def tls_context(trial):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = trial["Verifies"] and not trial["IgnoresHostName"]
    # etcd trusts an intermediate CA without its root. So does Patroni with Python 3.13 and urllib3 2.4.
    if trial["Kind"] == "EtcdPeer" or sys.version_info >= (3, 13):
        context.verify_flags |= PARTIAL_CHAIN
    try:
        if not trial["Verifies"]:
            context.verify_mode = ssl.CERT_NONE
        elif trial["CaFile"]:
            context.load_verify_locations(trial["CaFile"])
        else:
            context.load_default_certs()
        if trial["CertFile"]:
            context.load_cert_chain(trial["CertFile"], trial["KeyFile"], trial["KeyPassword"] or "")
    except OSError as error:
        files = [trial[name] for name in ("CaFile", "CertFile", "KeyFile") if trial[name]]
        raise Refused("the certificate files {} cannot be loaded: {}".format(", ".join(files), error))
    return context


def request(trial, method, path, body=None, authorization=None, accepted=(200,)):
    url = urlsplit(trial["Url"])
    if url.scheme == "https":
        connection = http.client.HTTPSConnection(url.hostname, url.port, timeout=TIMEOUT, context=tls_context(trial))
    else:
        connection = http.client.HTTPConnection(url.hostname, url.port, timeout=TIMEOUT)
    headers = {"Authorization": authorization} if authorization else {}
    connection.request(method, path, None if body is None else json.dumps(body), headers)
    response = connection.getresponse()
    text = response.read(65536).decode(errors="replace")
    connection.close()
    if response.status in accepted or "authentication is not enabled" in text:
        return text
    try:
        text = json.loads(text)["message"]
    except (ValueError, KeyError, TypeError):
        pass
    failure = Refused if response.status < 500 else OSError
    raise failure("HTTP {}: {}".format(response.status, text[:200]))


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def basic(trial):
    return trial["Login"] and "Basic " + encoded(trial["Login"])


def etcd3(trial):
    token = None
    if trial["Login"]:
        name, password = trial["Login"].split(":", 1)
        answer = request(trial, "POST", "/v3/auth/authenticate", {"name": name, "password": password})
        token = json.loads(answer).get("token")
    keys = {"key": encoded(trial["Path"] + "/"), "range_end": encoded(trial["Path"] + "0"), "count_only": True}
    request(trial, "POST", "/v3/kv/range", keys, token)


def etcd2(trial):
    request(trial, "GET", "/v2/keys" + trial["Path"], None, basic(trial))


def etcd_peer(trial):
    request(trial, "GET", "/version")


# /patroni answers 503 while PostgreSQL is down. Patroni checks the login of a POST first, and then finds no request.
def patroni(trial):
    request(trial, "GET", "/patroni", accepted=(200, 503))
    if trial["Path"]:
        request(trial, "POST", trial["Path"], {}, basic(trial), accepted=(400, 502))


def certificate(trial):
    url = urlsplit(trial["Url"])
    with socket.create_connection((url.hostname, url.port), TIMEOUT) as plain:
        if url.scheme == "postgres":
            plain.sendall(struct.pack("!II", 8, 80877103))  # SSLRequest
            if plain.recv(1) != b"S":
                return ""
        with tls_context(trial).wrap_socket(plain, server_hostname=url.hostname) as secure:
            return ssl.DER_cert_to_PEM_cert(secure.getpeercert(binary_form=True))


KINDS = {"Etcd3": etcd3, "Etcd2": etcd2, "EtcdPeer": etcd_peer, "Patroni": patroni, "Certificate": certificate}


def attempt(trial):
    try:
        return "Accepted", KINDS[trial["Kind"]](trial) or ""
    except (Refused, ssl.SSLError, ssl.CertificateError) as error:
        is_untrusted = "CERTIFICATE_VERIFY_FAILED" in str(error) and trial["CaFile"]
        return "Refused", str(error) + (", with the CA file " + trial["CaFile"] if is_untrusted else "")
    except (OSError, ValueError, http.client.HTTPException) as error:
        return "Unreachable", str(error)


trials = json.loads(sys.stdin.buffer.read().decode())
with ThreadPoolExecutor(len(trials)) as pool:
    json.dump(list(pool.map(attempt, trials)), sys.stdout)
