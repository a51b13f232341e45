import { host, sleep } from 'momus/test';

const NODES = ['a', 'b', 'c'];

/** Starts three nodes with these further flags, and waits for a leader. */
export async function startCluster(...flags) {
  const shared = [`-peers=${NODES.map((node) => host(node).address)}`, '-data=.', ...flags];
  await Promise.all(
    NODES.map((node) => host(node).start('raft-kv', `-self=${host(node).address}`, ...shared)),
  );
  // The HTTP port opens after the Raft port.
  await sleep('1 s');
  const leader = await leaderAmong(NODES);
  return { leader, followers: NODES.filter((node) => node !== leader) };
}

export async function leaderAmong(nodes) {
  for (;;) {
    for (const node of nodes) if ((await call(node, 'status')).leader === host(node).address) return node;
    await sleep('100 ms');
  }
}

export async function call(node, path, body) {
  return (await fetch(`http://${node}:8080/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();
}

export const write = (node, value) => call(node, 'op', { f: 'write', key: 'x', value });
