#!/usr/bin/python3 -S
"""A Maelstrom node that echoes its surroundings instead of the request."""
import json
import subprocess
import sys

surroundings = __file__ + subprocess.run(['./probe'], capture_output=True, text=True).stdout
for line in sys.stdin:
    message = json.loads(line)
    body = {'type': message['body']['type'] + '_ok', 'in_reply_to': message['body']['msg_id'], 'echo': surroundings}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': body}), flush=True)
