import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { formatNemesis, parseNemeses } from '../../core/spec/nemesis-text.ts';
import { nodeNames } from '../../core/spec/resolve.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { Store } from '../../store/store.ts';
import { lineOf } from '../../worlds/stdio/maelstrom/command.ts';
import { MAELSTROM_WORKLOADS, type MaelstromName } from '../../worlds/stdio/maelstrom/workloads.ts';
import { choose } from '../flags/choose.ts';
import type { MaelstromFlags } from '../flags/flags.ts';
import { readCount } from '../flags/read-count.ts';
import type { TestFlags } from '../flags/test-flags.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { runInDetail } from './test/test.ts';
import { readTest } from './test/test-input.ts';

const DEFAULT_NODES = 5;

/** `momus maelstrom test`: runs a Maelstrom workload, taking Maelstrom's flags. Returns the exit code. */
export async function maelstromTest(
  args: readonly string[],
  flags: MaelstromFlags,
  terminal: Terminal,
): Promise<number> {
  const resolved = await readTest('maelstrom', testFlags(args, flags));
  return runInDetail(resolved, flags, terminal, (results) => {
    if (flags.logStderr) printLogs(results, resolved.spec.nodes, new Store(flags.store), terminal);
  });
}

/** Translates Maelstrom's flags to the flags of `momus test`. */
export function testFlags(args: readonly string[], flags: MaelstromFlags): TestFlags {
  const messages = choose(
    flags.workload,
    Object.keys(MAELSTROM_WORKLOADS),
    'maelstrom test',
  ) as MaelstromName;
  const nodes = flags.nodeCount === undefined ? DEFAULT_NODES : readCount(flags.nodeCount, '--node-count');
  if (flags.availability !== undefined && flags.availability !== 'total')
    throw new UsageError(
      `--availability: ${inQuotes(flags.availability)} is not supported; the only supported value is total`,
    );
  const parameters = {
    bin: flags.bin,
    args: lineOf(args),
    messages,
    topology: flags.topology,
    latency: `${flags.latency}ms`,
    'latency-dist': flags.latencyDist,
    consistency: flags.consistencyModels,
    availability: flags.availability ?? 'any',
    journal: String((flags.logNetSend || flags.logNetRecv) ?? false),
  };
  return {
    param: Object.entries(parameters).map(([name, value]) => `${name}=${value}`),
    workload: workloadOf(messages, flags),
    nemesis: nemesesOf(flags),
    nodes: String(nodes),
    concurrency: String(clientsOf(flags.concurrency, nodes)),
    rate: flags.rate,
    timeLimit: inSeconds(flags.timeLimit),
    store: flags.store,
    ...(flags.seed === undefined ? {} : { seed: flags.seed }),
    ...(flags.world === undefined ? {} : { world: flags.world }),
  };
}

/** Parses `--concurrency`: a count, or `4n` for four clients per node. */
function clientsOf(text: string, nodes: number): number {
  const isPerNode = text.endsWith('n');
  return readCount(isPerNode ? text.slice(0, -1) : text, '--concurrency') * (isPerNode ? nodes : 1);
}

/** Adds the unit to a bare number, which Maelstrom takes as seconds. A duration with a unit is left unchanged. */
function inSeconds(text: string): string {
  return /^[\d.]+$/.test(text) ? `${text}s` : text;
}

function workloadOf(messages: MaelstromName, flags: MaelstromFlags): string {
  const { workload } = MAELSTROM_WORKLOADS[messages];
  const candidates = {
    [workload === 'kafka' ? 'logs' : 'keys']: flags.keyCount,
    'max-length': flags.maxTxnLength,
    'max-writes': flags.maxWritesPerKey,
    latencies: workload === 'set' ? 'true' : undefined,
    decrements: messages === 'pn-counter' ? '0.5' : undefined,
  };
  const parameters = Object.entries(candidates).filter(([, value]) => value !== undefined);
  return `${workload}:${parameters.map(([name, value]) => `${name}=${value}`).join(',')}`;
}

/** Returns the `--nemesis` values for `momus test`. Each nemesis gets `--nemesis-interval` unless it sets its own interval. */
function nemesesOf({ nemesis = ['none'], nemesisInterval }: MaelstromFlags): string[] {
  if (nemesisInterval === undefined) return [...nemesis];
  const time = inSeconds(nemesisInterval);
  const withInterval = parseNemeses(nemesis.join(',')).map(({ name, parameters }) =>
    formatNemesis({ name, parameters: { interval: time, duration: time, ...parameters } }),
  );
  return withInterval.length === 0 ? ['none'] : withInterval;
}

/** Prints each node's standard error, with the node's name before each line. */
function printLogs(results: readonly RunResult[], nodes: number, store: Store, terminal: Terminal): void {
  for (const { run } of results) {
    if (run === undefined) continue;
    for (const node of nodeNames(nodes, 0)) {
      const file = join(store.folderOf(run), 'logs', node, 'node.log');
      if (!existsSync(file)) continue;
      const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
      for (const line of lines) terminal.err(`${node}: ${line}`);
    }
  }
}
