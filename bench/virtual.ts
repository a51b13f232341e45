import { resolveSpec } from '../src/core/spec/resolve.ts';
import { MILLISECOND, SECOND } from '../src/core/world/nanos.ts';
import { table } from '../src/report/layout.ts';
import { runSpec } from '../src/run/perform/run-spec.ts';
import { registry } from '../src/run/registry.ts';
import { cpuTime, isWanted, type Measure } from './measuring.ts';
import { fiveServices, startOfDatabase } from './services.ts';
import { onMachine } from './virtual-time/on-machine.ts';
import { schedules } from './virtual-time/schedules.ts';
import { testWallet } from './wallet.ts';

/** `npm run bench -- virtual [WORD ...]`: what real servers cost in virtual time, in CPU time of Momus and the servers together. */

const BYTES = 100_000;
const STARTS = 200;
const SHORT_RUNS = 10;

/** How often one run is repeated, which must be the same each time, whatever else the machine does. */
const TIMES = 100;
const REPEATED = [
  ['redis-sentinel', 3],
  ['etcd', 3],
  ['postgres', 1],
] as const;

const measures: Measure[] = [];
const measure = async (what: string, work: () => string | Promise<string>) => {
  if (isWanted(what)) measures.push({ what, measured: await work() });
};
await measure('a system call that is looked at', call);
await measure('start of a traced program, until its end', start);
await measure('PostgreSQL, a run that only starts it', shortRuns);
await measure('etcd, 3 nodes, 1 operation/s', () => etcd(1, 60 * SECOND));
await measure('etcd, 3 nodes, 100 operations/s', () => etcd(100, 20 * SECOND));
await measure('a correct wallet on PostgreSQL, 25 seeds', () => wallet());
await measure('PostgreSQL of a compose file, ready: the first time, then', startOfDatabase);
await measure('the five services of test/worlds/compose/votes, 32 faults', fiveServices);
await measure('the same, all programs real', () => wallet('--world', 'virtual'));
if (isWanted('schedules')) measures.push(...schedules());
// Minutes long, so only when asked for.
if (process.argv.length > 2)
  for (const [system, nodes] of REPEATED)
    await measure(`repetition: ${system}, the same seed ${TIMES} times`, () => repetition(system, nodes));
console.log(table([['measure', 'measured'], ...measures.map(({ what, measured }) => [what, measured])]));
process.exit();

async function wallet(...args: readonly string[]): Promise<string> {
  const { seconds } = await testWallet(...args);
  return `${seconds.toFixed(1)} s`;
}

/** Of a program that reads and writes bytes one by one. */
function call(): string {
  return onMachine({ seed: 1 }, (run, machine) => {
    const before = cpuTime();
    run('/bin/dd', 'if=/dev/zero', 'of=/dev/null', 'bs=1', `count=${BYTES}`);
    return `${(((cpuTime() - before) / machine.calls) * 1e6).toFixed(1)} µs`;
  });
}

/** Of a program that does nothing but load the C library. */
function start(): string {
  return onMachine({ seed: 1 }, (run) => {
    run('/bin/true');
    const before = cpuTime();
    for (let i = 0; i < STARTS; i++) run('/bin/true');
    return `${(((cpuTime() - before) / STARTS) * 1e3).toFixed(1)} ms`;
  });
}

/** Each starts the server on the data that is kept, waits until it is ready, makes the tables by `psql`, and clears up. The first may also have to make that data. */
async function shortRuns(): Promise<string> {
  const input = { system: 'postgres', world: 'virtual', nemeses: [], seed: 1, rate: 1 } as const;
  const spec = resolveSpec({ ...input, timeLimit: MILLISECOND, settle: 0 }, registry);
  const began = cpuTime();
  await runSpec(spec);
  const first = cpuTime();
  for (let i = 0; i < SHORT_RUNS; i++) await runSpec(spec);
  return `${(first - began).toFixed(2)} s, then ${((cpuTime() - first) / SHORT_RUNS).toFixed(2)} s each`;
}

/** The first run of a process, in which Node still compiles what it runs, and the third, as in a campaign or while a failure is shrunk. */
async function etcd(rate: number, timeLimit: number): Promise<string> {
  const input = {
    system: 'etcd',
    world: 'virtual',
    nodes: 3,
    nemeses: [],
    seed: 1,
    rate,
    timeLimit,
  } as const;
  const spec = resolveSpec(input, registry);
  const speeds: number[] = [];
  for (let i = 0; i < 3; i++) {
    const before = cpuTime();
    const { outcome } = await runSpec(spec);
    speeds.push(outcome.counts.nanos! / SECOND / (cpuTime() - before));
  }
  return `${speeds[0]!.toFixed(1)} × real time, the third time ${speeds[2]!.toFixed(1)} ×`;
}

async function repetition(system: string, nodes: number): Promise<string> {
  const nemeses = [{ name: 'kill', parameters: { interval: '1s', duration: '500ms' } }];
  const input = { system, world: 'virtual', nodes, nemeses, seed: 1, timeLimit: 3 * SECOND } as const;
  const spec = resolveSpec(input, registry);
  const seen = new Map<string, number>();
  for (let i = 0; i < TIMES; i++) {
    const { outcome } = await runSpec(spec);
    seen.set(outcome.fingerprint, (seen.get(outcome.fingerprint) ?? 0) + 1);
  }
  return `${Math.max(...seen.values())} with the same fingerprint`;
}
