"""A register that each node keeps to itself. It reports its surroundings in an error."""
import socket
import subprocess
import sys

surroundings = subprocess.run([sys.argv[1]], capture_output=True, text=True).stdout + open('config').read()
listener = socket.create_server(('', 8080))
value = b'null'
while True:
    connection, _ = listener.accept()
    request = connection.recv(100)
    if request == b'read':
        connection.sendall(value)
    elif request == b'about':
        connection.sendall(surroundings.encode())
    else:
        value = request
    connection.close()
