#!/usr/bin/env node
// A message for one node comes to all: each tells its neighbours until they have said that they know it.
// `broadcast.mjs once` tells them once. `broadcast.mjs storm` passes on what it has heard before.
// `broadcast.mjs token` also passes a token on for ever, a millisecond after it has come.
import { createInterface } from 'node:readline';

const [draft] = process.argv.slice(2);
const known = new Set();
const untold = new Map();
let self;

function send(dest, body) {
  console.log(JSON.stringify({ src: self, dest, body }));
}

function learn(message, from) {
  if (known.has(message) && draft !== 'storm') return;
  known.add(message);
  for (const [neighbour, messages] of untold) {
    if (neighbour === from) continue;
    messages.add(message);
    send(neighbour, { type: 'gossip', messages: [message] });
  }
}

const handlers = {
  init: ({ node_id }) => {
    self = node_id;
    return { type: 'init_ok' };
  },
  topology: ({ topology }) => {
    for (const neighbour of topology[self]) untold.set(neighbour, new Set());
    if (draft === 'token') handlers.token();
    return { type: 'topology_ok' };
  },
  broadcast: ({ message }) => {
    learn(message);
    return { type: 'broadcast_ok' };
  },
  read: () => ({ type: 'read_ok', messages: [...known] }),
  gossip: ({ messages }, src) => {
    for (const message of messages) learn(message, src);
    send(src, { type: 'known', messages });
  },
  token: () => {
    const [next] = untold.keys();
    if (next !== undefined) setTimeout(send, 1, next, { type: 'token' });
  },
  known: ({ messages }, src) => {
    // Started anew, a node may hear this before it knows its neighbours.
    for (const message of messages) untold.get(src)?.delete(message);
  },
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);

  const answer = handlers[body.type](body, src);
  if (answer) send(src, { ...answer, in_reply_to: body.msg_id });
});

if (draft === undefined)
  setInterval(() => {
    for (const [neighbour, messages] of untold)
      if (messages.size > 0) send(neighbour, { type: 'gossip', messages: [...messages] });
  }, 300);
