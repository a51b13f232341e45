import { stats } from '../checkers/any-run/stats.ts';
import { revisions } from '../checkers/watches/revisions.ts';
import { MAX_STALL, watch as watchChecker } from '../checkers/watches/watch.ts';
import type { Op } from '../histories/op.ts';
import type {
  BatchRequest,
  PollRequest,
  PollResult,
  RevisionedResult,
  WatchRequest,
} from '../histories/watch-operations.ts';
import type { Generator, GeneratorContext } from '../src/core/generator/generator.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import type { Rebinding } from '../src/core/generator/rebound.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { drawSkewed, SKEW } from './shared/skew.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';
import { watchFinale } from './watch-finale.ts';

const PARAMETERS = {
  keys: { type: 'integer', default: 4, min: 1, max: 1_000, about: 'keys that are changed and watched' },
  skew: SKEW,
  deletes: { type: 'probability', default: 0.3, about: 'share of deletions among the changes' },
  reads: { type: 'probability', default: 0.2, about: 'share of reads among the operations of writers' },
  batches: {
    type: 'probability',
    default: 0.2,
    about: 'share of transactions on several keys among the changes',
  },
  compactions: {
    type: 'probability',
    default: 0,
    about: 'share of compactions among the operations of writers',
  },
  watches: { type: 'integer', default: 4, min: 1, max: 200, about: 'maximum watches on one stream' },
  progress: {
    type: 'probability',
    default: 0.2,
    about: 'share of polls that request a progress notification',
  },
  slow: { type: 'probability', default: 0.2, about: 'share of streams whose client reads slowly' },
  padding: { type: 'integer', default: 0, min: 0, max: 100_000, about: 'bytes that are added to each value' },
  stall: {
    type: 'duration',
    default: MAX_STALL,
    about: 'a watch counts as stalled if it withholds a change for this long',
  },
} as const satisfies Parameters;

type Values = ParameterValues<typeof PARAMETERS>;

/**
 * A key-value store with revisions, and its change feed. A third of the threads watch, and the others write and read. The operations
 * are described in `watch-operations.ts`. `batch`, `scan` and `compact` are optional for a system.
 */
export const watch: Workload = {
  name: 'watch',
  about: 'changes keys while watchers follow, resume and replay the change feed, some of them slowly',
  parameters: PARAMETERS,
  // Weighted up, because it checks reads, writes and revisions as well as the feed.
  weight: 3,
  shapes: {
    keys: [1, 3, 8, 48],
    skew: [0, 1],
    deletes: [0, 0.1, 0.4],
    reads: [0.05, 0.2, 0.6],
    watches: [2, 8, 16],
    progress: [0, 0.2],
    slow: [0.1, 0.4],
    padding: [0, 1_000, 4_000],
    compactions: [0, 0, 0.01],
  },
  generator: watchOperations,
  rebinding: knownRevisions,
  finale(options) {
    const { stall, progress } = options.parameters as Values;
    return watchFinale(options, finalReads(options), { stall, probes: progress > 0 });
  },
  checkers: ({ parameters }) => [
    watchChecker({ within: (parameters as Values).stall }),
    revisions(),
    stats(),
  ],
};

/** Keeps a script's reads and compactions at revisions that exist, unless the system must reject future revisions. */
function knownRevisions({ functions }: WorkloadOptions): Rebinding {
  let newest = functions.includes('scan') ? Number.POSITIVE_INFINITY : 1;
  return {
    rebind(op) {
      const hasRevision = (op.f === 'get' || op.f === 'compact') && typeof op.value === 'number';
      return hasRevision ? { ...op, value: Math.min(op.value as number, newest) } : op;
    },
    observe({ type, value }) {
      if (type === 'ok')
        newest = Math.max(newest, (value as Partial<RevisionedResult> | null)?.revision ?? 0);
    },
  };
}

/** Reads every key on every node. */
function finalReads(options: WorkloadOptions): Generator {
  const { keys } = options.parameters as Values;
  const gets = Array.from({ length: keys }, (_, i) => ({ f: 'get', key: keyOf(i), value: null }));
  const scans = options.functions.includes('scan') ? [{ f: 'scan', value: { at: null } }] : [];
  return readEverywhere(options, [...gets, ...scans]);
}

/** The state of one watching thread. */
interface Watcher {
  /**
   * Even-numbered watchers reconnect constantly, to random nodes. Odd-numbered watchers keep their streams through faults,
   * each on a different node.
   */
  readonly number: number;
  /** Its open stream, with the number of polls before it opens another. */
  stream?:
    | { readonly id: number; readonly node: string | undefined; readonly slow: boolean; pollsLeft: number }
    | undefined;
  /** The revision from which it would resume. */
  resume?: number;
}

function watchOperations({ parameters, functions }: WorkloadOptions): Generator {
  const values = parameters as Values;
  /** Returns true with probability `share`, if the system supports the optional function `f`. */
  const usesOptional = (f: string, share: number, random: RandomStream): boolean =>
    functions.includes(f) && random.chance(share);
  // Previous values and errors for future revisions are optional too. A system that supports `scan` must support them.
  const usesExtension = (share: number, random: RandomStream): boolean => usesOptional('scan', share, random);
  /** The revision at which each key was last seen to be modified; 0 if it was absent. */
  const modified = new Map<unknown, number>();
  const watchers = new Map<number, Watcher>();
  let [written, streams, newestRevision] = [0, 0, 1];
  /** The oldest revision that is not known to be compacted. */
  let oldestRevision = 1;
  const drawKey = (random: RandomStream): string => keyOf(drawSkewed(random, values.keys, values.skew));
  /** Draws a number of revisions below 512, on a roughly logarithmic scale. */
  const randomDistance = (random: RandomStream): number => random.int(2 ** random.int(10));
  const pastRevision = (random: RandomStream): number => Math.max(1, newestRevision - randomDistance(random));

  function writerOperation(random: RandomStream): Draft {
    const key = drawKey(random);
    if (usesOptional('compact', values.compactions, random))
      return { f: 'compact', value: pastRevision(random) };
    if (random.chance(values.reads)) return read(key, random);
    if (usesOptional('batch', values.batches, random)) return { f: 'batch', value: batch(key, random) };
    if (random.chance(values.deletes)) return { f: 'delete', key, value: null };
    const { padding } = values;
    return { f: 'put', key, value: { value: ++written, ...(padding > 0 && { padding }) } };
  }

  function read(key: string, random: RandomStream): Draft {
    let at = random.chance(0.25) ? pastRevision(random) : null;
    if (usesExtension(0.05, random)) at = newestRevision + randomDistance(random);
    if (!usesOptional('scan', 0.25, random)) return { f: 'get', key, value: at };
    return {
      f: 'scan',
      value: { at, ...(random.chance(0.5) && { limit: random.between(1, values.keys) }) },
    };
  }

  function batch(first: string, random: RandomStream): BatchRequest {
    const keys = new Set([first, drawKey(random), drawKey(random)]);
    const writes = [...keys].map((key) => [key, random.chance(values.deletes) ? null : ++written] as const);
    return { writes, ...(random.chance(0.5) && { guard: [first, modified.get(first) ?? 0] }) };
  }

  function watcherOperation(watcher: Watcher, { random, nodes, concurrency }: GeneratorContext): Draft {
    const { stream, resume = null } = watcher;
    if (stream !== undefined && stream.pollsLeft-- > 0) {
      const wait = random.between(10, 200) * MILLISECOND;
      // Drain a slow stream in its last polls, because a gap shows only once the client has read past the backlog.
      const drain = stream.slow && stream.pollsLeft < 2;
      const progress = random.chance(values.progress);
      const value: PollRequest = { stream: stream.id, wait, progress, ...(drain && { drain }) };
      return { f: 'poll', node: stream.node, value };
    }
    const slow = random.chance(values.slow);
    // A slow stream is meant to fill the server's buffers, so it has many watches and lasts long, but ends within the run.
    const watches = Array.from({ length: slow ? values.watches : random.between(1, values.watches) }, () => ({
      from: random.pick([
        null,
        resume,
        oldestRevision,
        pastRevision(random),
        newestRevision + 1 + randomDistance(random),
      ]),
      key: random.chance(0.25) ? drawKey(random) : null,
    }));
    const isBrief = watcher.number % 2 === 0;
    const preferred = isBrief ? random.pick(nodes) : nodes[(watcher.number >> 1) % nodes.length];
    const node = concurrency === 1 ? undefined : preferred;
    const [minExponent, maxExponent] = slow ? [3, 5] : isBrief ? [1, 2] : [5, 9];
    watcher.stream = { id: ++streams, node, slow, pollsLeft: 2 ** random.between(minExponent, maxExponent) };
    const value: WatchRequest = {
      stream: streams,
      watches,
      slow,
      ...(usesExtension(0.5, random) && { previous: true }),
    };
    return { f: 'watch', node, value };
  }

  function observe({ process, type, f, key, value }: Op, { concurrency }: GeneratorContext): void {
    if (process === 'nemesis' || type === 'invoke') return;
    if (f !== 'watch' && f !== 'poll') {
      if (type !== 'ok' || f === 'compact') return;
      const { revision } = value as RevisionedResult;
      newestRevision = Math.max(newestRevision, revision);
      if (f === 'put' || f === 'delete') modified.set(key, f === 'put' ? revision : 0);
      return;
    }
    const watcher = watchers.get(process % concurrency);
    if (watcher === undefined) return;
    if (type !== 'ok') watcher.stream = undefined;
    if (type !== 'ok' || f !== 'poll') return;
    const { messages, closed } = value as PollResult;
    for (const message of messages) {
      if ('events' in message) watcher.resume = (message.events.at(-1)?.[0] ?? 0) + 1;
      else if ('compacted' in message) oldestRevision = Math.max(oldestRevision, message.compacted);
    }
    if (closed) watcher.stream = undefined;
  }

  const { next } = operations((context, thread) => {
    const { concurrency, random } = context;
    const writers = Math.max(1, Math.floor((2 * concurrency) / 3));
    const isWatcher = concurrency === 1 ? random.chance(1 / 3) : (thread as number) >= writers;
    if (!isWatcher) return writerOperation(random);
    if (!watchers.has(thread as number)) watchers.set(thread as number, { number: watchers.size });
    return watcherOperation(watchers.get(thread as number)!, context);
  });
  return { next, observe };
}

function keyOf(i: number): string {
  return `k${i}`;
}
