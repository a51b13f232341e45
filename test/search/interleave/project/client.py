import urllib.request

for body in (b'', None):
    assert urllib.request.urlopen('http://api/count', body, timeout=0.5).read() == b'{"count": 1}'
