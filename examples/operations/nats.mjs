// Adds replaced disks to the built-in NATS module: momus campaign ./nats.mjs --workload set
import { registry } from 'momus';

const { nats } = registry.systems;

const monitor = ({ address }, path, signal) => fetch(`http://${address}:8222/${path}`, { signal });

async function lastSequence(node, signal) {
  const report = await (await monitor(node, 'jsz?accounts=true&streams=true', signal)).json();
  const [stream] = (report.account_details ?? []).flatMap((account) => account.stream_detail ?? []);
  if (stream === undefined) throw new Error(`${node.id} has no replica of the stream`);
  return stream.state.last_seq;
}

async function caughtUp(node, { nodes, signal }) {
  for (const other of nodes) if (!(await monitor(other, 'healthz', signal)).ok) return false;
  const sequences = await Promise.all(nodes.map((other) => lastSequence(other, signal)));
  return (await lastSequence(node, signal)) >= Math.max(...sequences);
}

export const system = {
  ...nats,
  name: 'nats-wipes',
  worlds: ['virtual', 'linux'],
  deploy: (options) => ({ ...nats.deploy(options), toleratesWipes: true, caughtUp }),
};
