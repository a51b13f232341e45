#!/usr/bin/env python3
"""Logs that clients append to and poll: each message is a key of lin-kv, which gives it an offset that nobody else has.

`log.py local` keeps them in memory, so that each node has logs of its own.
"""
import sys

from node import Node

LOCAL = "local" in sys.argv
logs, committed = {}, {}


def send(message, body):
    key, log = body["key"], logs.setdefault(body["key"], [])
    if LOCAL:
        log.append(body["msg"])
        return node.reply(message, {"type": "send_ok", "offset": len(log) - 1})

    def put(offset):
        def done(answer):
            if answer["type"] == "cas_ok":
                node.reply(message, {"type": "send_ok", "offset": offset})
            elif answer["type"] == "error" and answer["code"] == 22:
                put(offset + 1)
            else:
                node.reply(message, answer)

        # There is nothing whose value is -1, so this succeeds only where there is nothing at all.
        node.ask("lin-kv", {"type": "cas", "key": f"{key}/{offset}", "from": -1, "to": body["msg"],
                            "create_if_not_exists": True}, done)

    put(len(log))


def poll(message, body):
    found = {key: [] for key in body["offsets"]}
    if LOCAL:
        for key, start in body["offsets"].items():
            found[key] = [[i, value] for i, value in enumerate(logs.get(key, [])) if i >= start]
        return node.reply(message, {"type": "poll_ok", "msgs": found})
    waiting = set(found)

    def get(key, offset):
        def got(answer):
            if answer["type"] == "read_ok":
                found[key].append([offset, answer["value"]])
                log = logs.setdefault(key, [])
                if offset == len(log):
                    log.append(answer["value"])
                return get(key, offset + 1)
            waiting.discard(key)
            if not waiting:
                node.reply(message, {"type": "poll_ok", "msgs": found})

        node.ask("lin-kv", {"type": "read", "key": f"{key}/{offset}"}, got)

    for key, start in body["offsets"].items():
        get(key, start)


def commit_offsets(message, body):
    committed.update(body["offsets"])
    node.reply(message, {"type": "commit_offsets_ok"})


def list_committed_offsets(message, body):
    node.reply(message, {"type": "list_committed_offsets_ok",
                         "offsets": {key: committed[key] for key in body["keys"] if key in committed}})


node = Node({"send": send, "poll": poll, "commit_offsets": commit_offsets,
             "list_committed_offsets": list_committed_offsets})
node.run()
