#!/usr/bin/env python3
"""Transactions over registers, available on each side of a partition: a node tells the others what it has written.

A write is newer than all that its node has seen. `transactions.py piecemeal` tells the others each write by itself, and at once:
so somebody reads what a transaction was still about to overwrite.
"""
import sys

from node import Node

PIECEMEAL = "piecemeal" in sys.argv
registers, clock = {}, 0


def apply(writes):
    global clock
    for key, value, time, by in writes:
        clock = max(clock, time)
        if (time, by) > registers.get(key, (None, (0, "")))[1]:
            registers[key] = (value, (time, by))


def txn(message, body):
    done, last = [], {}
    for f, key, value in body["txn"]:
        if f == "r":
            done.append([f, key, registers.get(key, (None,))[0]])
        else:
            done.append([f, key, value])
            last[key] = [key, value, clock + 1, node.id]
            apply([last[key]])
            if PIECEMEAL:
                tell([last[key]])
    if last and not PIECEMEAL:
        tell(list(last.values()))
    node.reply(message, {"type": "txn_ok", "txn": done})


def tell(writes):
    for other in node.ids:
        if other != node.id:
            node.send(other, {"type": "writes", "writes": writes})


node = Node({"txn": txn, "writes": lambda _, body: apply(body["writes"])})
node.run()
