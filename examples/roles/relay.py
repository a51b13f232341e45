"""Forwards one request per TCP connection to a Unix socket. usage: relay.py PORT PATH"""
import socket
import sys

server = socket.create_server(('', int(sys.argv[1])))
while True:
    try:
        with server.accept()[0] as client, socket.socket(socket.AF_UNIX) as daemon:
            client.settimeout(1)
            request = client.recv(4096)
            daemon.connect(sys.argv[2])
            daemon.sendall(request)
            daemon.shutdown(socket.SHUT_WR)
            while response := daemon.recv(65536):
                client.sendall(response)
    except OSError:
        pass  # The client sees a connection that closes without a response.
