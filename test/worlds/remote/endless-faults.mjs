// Starts servers on hosts and injects faults there without an end, to be killed amid them: node endless-faults.mjs SEED FOLDER HOST...
import seedrandom from 'seedrandom';
import { injectOnHosts } from '../../../dist/src/worlds/remote/faults/inject.js';
import { remoteAt } from '../../../dist/src/worlds/remote/reach/addresses.js';
import { RemoteHosts } from '../../../dist/src/worlds/remote/remote-hosts.js';
import { newRemoteRun } from '../../../dist/src/worlds/remote/remote-run.js';
import { ServersRun } from '../../../dist/src/worlds/remote/servers-run.js';

const [seed, folder, ...names] = process.argv.slice(2);
const random = seedrandom(seed);
const pick = (from) => from[Math.floor(random() * from.length)];
const deployment = {
  startsWithin: 60e9,
  processes: () => [{ name: 'shell', command: ['sh', '-c', 'setsid sleep 1000 & sleep 1000'] }],
  // A set-up that has not ended yet.
  async bootstrap() {
    cluster.run(names[0], ['sleep', '1000']).catch(() => {});
    for (const name of names) await cluster.start(name);
  },
  ready: async ({ id }) => cluster.running(id),
};

const hosts = await RemoteHosts.open(
  new Map(names.map((name) => [name, remoteAt(`ssh://${name}`)])),
  newRemoteRun(),
);
const run = new ServersRun(hosts, deployment, new Map(names.map((name) => [name, '/usr/bin:/bin'])), folder);
const { cluster } = run;
console.log('connected');
await run.start();
console.log('started');
const faults = {
  cut: () =>
    injectOnHosts(hosts, { kind: 'network/cut', mode: 'drop', grudge: { [pick(names)]: [pick(names)] } }),
  heal: () => injectOnHosts(hosts, { kind: 'network/heal' }),
  kill: (node) => cluster.kill(node),
  start: (node) => cluster.start(node),
  pause: (node) => cluster.node(node).processes.pause(),
  resume: (node) => cluster.node(node).processes.resume(),
};
if (hosts.can('clock/step') === true)
  Object.assign(faults, {
    step: (node) => injectOnHosts(hosts, { kind: 'clock/step', node, by: pick([-500e9, 700e9]) }),
    drift: (node) => injectOnHosts(hosts, { kind: 'clock/drift', node, ppm: pick([-50_000, 90_000]) }),
    strobe: (node) =>
      injectOnHosts(hosts, { kind: 'clock/strobe', node, by: 300e9, period: 0.1e9, lasts: 100e9 }),
  });
const latency = { base: 100e6, tail: 0 };
if (hosts.canShape({ latency }) === true)
  faults.delay = () => injectOnHosts(hosts, { kind: 'network/shape', links: [names], policy: { latency } });
let injected = 0;
const endlessly = async () => {
  for (;;) {
    await pick(Object.values(faults))(pick(names));
    if (++injected === 1 + (seed % 8)) console.log('hit');
  }
};
await Promise.all([endlessly(), endlessly()]);
