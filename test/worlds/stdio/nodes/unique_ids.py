#!/usr/bin/env python3
"""Ids that no two clients get. `unique_ids.py counter` forgets that there are other nodes."""
import sys

from node import Node

count = 0


def generate(message, _):
    global count
    count += 1
    node.reply(message, {"type": "generate_ok", "id": count if "counter" in sys.argv else f"{node.id}-{count}"})


node = Node({"generate": generate})
node.run()
