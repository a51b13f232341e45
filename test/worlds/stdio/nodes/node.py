"""What the nodes in Python share: reading messages, answering them, and asking others."""
import json
import sys


class Node:
    def __init__(self, handlers):
        self.id, self.ids, self.last, self.callbacks = None, [], 0, {}
        self.handlers = handlers

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def reply(self, message, body):
        self.send(message["src"], {**body, "in_reply_to": message["body"]["msg_id"]})

    def ask(self, dest, body, callback):
        self.last += 1
        self.callbacks[self.last] = callback
        self.send(dest, {**body, "msg_id": self.last})

    def run(self):
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            if body["type"] == "init":
                self.id, self.ids = body["node_id"], body["node_ids"]
                self.reply(message, {"type": "init_ok"})
            elif "in_reply_to" in body:
                self.callbacks.pop(body["in_reply_to"], lambda _: None)(body)
            else:
                self.handlers[body["type"]](message, body)
