#!/usr/bin/env python3
"""A counter that only grows: each node keeps its own part of the sum in seq-kv, and reads those of all.

`counter.py shared` keeps one sum for all, and writes it back without looking whether another was faster.
"""
import sys

from node import Node

SHARED = "shared" in sys.argv
own = 0


def add(message, body):
    global own
    own += body["delta"]
    done = lambda _: node.reply(message, {"type": "add_ok"})
    if SHARED:
        node.ask("seq-kv", {"type": "read", "key": "sum"}, lambda read: node.ask(
            "seq-kv", {"type": "write", "key": "sum", "value": read.get("value", 0) + body["delta"]}, done))
    else:
        node.ask("seq-kv", {"type": "write", "key": node.id, "value": own}, done)


def read(message, _):
    keys = ["sum"] if SHARED else node.ids
    parts = []

    def got(part):
        parts.append(part.get("value", 0))
        if len(parts) == len(keys):
            node.reply(message, {"type": "read_ok", "value": sum(parts)})

    # Whoever writes sees everything that was written before: a sequentially consistent store may answer from its past.
    node.ask("seq-kv", {"type": "write", "key": f"seen by {node.id}", "value": node.last}, lambda _: [
        node.ask("seq-kv", {"type": "read", "key": key}, got) for key in keys])


node = Node({"add": add, "read": read})
node.run()
