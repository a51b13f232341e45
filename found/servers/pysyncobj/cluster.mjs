import { host, sleep } from 'momus/test';

const SERVER = '../../../bench/clusters/servers/pysyncobj/kv.py';
// `npm run found` unpacks the library there.
const env = { PYTHONPATH: '../../node_modules/.debian/pysyncobj-0.3.15/usr/lib/python3/dist-packages' };
const NODES = ['a', 'b', 'c'];

/** Starts three nodes with these further settings, and waits until a leader has committed an element. */
export async function startCluster(settings = {}) {
  const peers = NODES.map((node) => host(node).address).join();
  // The server waits only three seconds for a command, so the nodes must reconnect sooner than by default.
  const args = [peers, '.', JSON.stringify({ connectionRetryTime: 0.1, ...settings })];
  await Promise.all(
    NODES.map((node) => host(node).start('/usr/bin/python3', SERVER, host(node).address, ...args, { env })),
  );
  await sleep('1 s');
  const leader = await leaderAmong(NODES);
  await add(leader, 'first');
  return { leader, followers: NODES.filter((node) => node !== leader) };
}

export async function call(node, path, body = null) {
  return (await fetch(`http://${node}:8080/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();
}

export async function leaderAmong(nodes) {
  for (;;) {
    for (const node of nodes) if ((await call(node, 'status')).leads) return node;
    await sleep('100 ms');
  }
}

export const add = (node, element) => call(node, 'op', ['add', null, element]);
export const read = (node) => call(node, 'op', ['members', null, null]);
