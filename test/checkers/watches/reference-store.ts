import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type {
  BatchRequest,
  PollRequest,
  RevisionedResult,
  ScanRequest,
  WatchEvent,
  WatchMessage,
  WatchRequest,
} from '../../../histories/watch-operations.ts';
import type { Planned } from '../../../src/core/generator/generator.ts';
import { limit } from '../../../src/core/generator/limits.ts';
import { phases } from '../../../src/core/generator/sequence.ts';
import { simulateGenerator } from '../../../src/core/generator/simulate.ts';
import { onClients } from '../../../src/core/generator/threads.ts';
import type { Completion } from '../../../src/core/world/client.ts';
import { MILLISECOND, type Nanos } from '../../../src/core/world/nanos.ts';
import { readParameters } from '../../../src/core/world/parameters.ts';
import { type RandomStream, randomOf } from '../../../src/core/world/random.ts';
import { type WorkloadOptions, workloads } from '../../../workloads/index.ts';

/** Performs an operation at once. */
type Reference = (op: Planned, time: Nanos) => Completion;

const ok = (value?: unknown): Completion => ({ type: 'ok', value });

const failed = (error: string): Completion => ({ type: 'fail', error });

/** A correct store with revisions, whose watches lag at random. */
function revisionStore(random: RandomStream): Reference {
  const log: [
    revision: number,
    key: string,
    value: unknown,
    isCreation: boolean,
    previous: [number, unknown],
  ][] = [];
  const streams = new Map<
    number,
    { next: number; readonly key: string | null; readonly previous: boolean }[]
  >();
  /** The revision up to which each stream has been served. */
  const sent = new Map<number, number>();
  let [current, oldest] = [1, 0];

  function stateAt(key: string, revision: number) {
    const changes = log.filter(([r, k]) => k === key && r <= revision);
    const version = changes.length - 1 - changes.findLastIndex(([, , value]) => value === null);
    const [modified = 0, , value = null] = version === 0 ? [] : changes.at(-1)!;
    return { value, modified, version };
  }

  /** Returns the keys that it deleted. */
  function write(writes: BatchRequest['writes']): string[] {
    const changes = writes.filter(([key, value]) => value !== null || stateAt(key, current).version > 0);
    for (const [key, value] of changes) {
      const before = stateAt(key, current);
      log.push([current + 1, key, value, before.version === 0, [before.modified, before.value]]);
    }
    if (changes.length > 0) current++;
    return changes.filter(([, value]) => value === null).map(([key]) => key);
  }

  function poll({ stream, progress }: PollRequest): WatchMessage[] {
    const watches = streams.get(stream)!;
    const upTo = Math.max(sent.get(stream) ?? 0, current - random.int(3));
    sent.set(stream, upTo);
    const messages = watches.flatMap((one, watch): WatchMessage[] => {
      const from = one.next;
      one.next = from < oldest ? Number.POSITIVE_INFINITY : Math.max(from, upTo + 1);
      if (from < oldest) return [{ watch, compacted: oldest }];
      const events = log
        .filter(([r, key]) => r >= from && r <= upTo && (one.key ?? key) === key)
        .map(
          ([r, key, value, isCreation, previous]): WatchEvent =>
            one.previous && !isCreation && r > oldest
              ? [r, key, value, isCreation, previous]
              : [r, key, value, isCreation],
        );
      return events.length === 0 ? [] : [{ watch, events }];
    });
    return progress ? [...messages, { progress: upTo }] : messages;
  }

  function read(at: number | null, result: (revision: number) => object): Completion {
    if (at !== null && at > current) return failed('future-revision');
    return at !== null && at < oldest
      ? failed('compacted')
      : ok({ revision: current, ...result(at ?? current) });
  }

  function scan(revision: number, limit: number | undefined) {
    const entries = [...new Set(log.map(([, key]) => key))].sort().flatMap((key) => {
      const { value, modified, version } = stateAt(key, revision);
      return version === 0 ? [] : [[key, value, modified, version]];
    });
    return { count: entries.length, entries: entries.slice(0, limit) };
  }

  return ({ f, key, value }) => {
    if (f === 'poll') return ok({ messages: poll(value as PollRequest) });
    if (f === 'get') return read(value as number | null, (revision) => stateAt(String(key), revision));
    if (f === 'scan')
      return read((value as ScanRequest).at, (revision) => scan(revision, (value as ScanRequest).limit));
    if (f === 'compact') {
      if ((value as number) <= oldest) return failed('compacted');
      oldest = value as number;
      return ok(value);
    }
    if (f === 'watch') {
      const { stream, watches, previous = false } = value as WatchRequest;
      streams.set(
        stream,
        watches.map(({ from, key }) => ({ next: from ?? current + 1, key, previous })),
      );
      return ok({ created: watches.map(() => current), consecutive: true });
    }
    if (f === 'batch') {
      const { guard, writes } = value as BatchRequest;
      const succeeded = guard === undefined || stateAt(guard[0], current).modified === guard[1];
      const deleted = succeeded ? write(writes) : [];
      return ok({ revision: current, succeeded, deleted });
    }
    const deleted = write([[String(key), f === 'put' ? (value as RevisionedResult).value : null]]).length > 0;
    return ok({ revision: current, ...(f === 'delete' && { deleted }) });
  };
}

/** A correct lessor. A lock that is taken makes its caller give up. */
function lessor(): Reference {
  const leases = new Map<unknown, { readonly ttl: Nanos; until: Nanos }>();
  let owner: unknown = null;
  return ({ f, key, value }, time) => {
    for (const [id, { until }] of leases) if (until < time) leases.delete(id);
    if (f === 'exists') return ok(leases.has(key));
    if (f === 'grant') leases.set(key, { ttl: (value as { readonly ttl: Nanos }).ttl, until: 0 });
    const lease = leases.get(key);
    if (lease === undefined) return { type: 'fail', error: 'lease-over' };
    if (f === 'revoke') leases.delete(key);
    else if (f !== 'lock') lease.until = time + lease.ttl;
    else if (leases.has(owner)) return { type: 'fail', error: 'held' };
    else owner = key;
    return ok(f === 'lock' ? { revision: 1, owner } : undefined);
  };
}

/** `isFull`: whether the system serves the optional functions of `watch`. */
export function optionsOf(workload: 'watch' | 'lease', isFull = false): WorkloadOptions {
  const parameters = readParameters(
    workloads[workload]!.parameters,
    isFull ? { compactions: 0.02, batches: 0.4, reads: 0.4 } : {},
    workload,
  );
  return {
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 6,
    functions: isFull ? ['batch', 'scan', 'compact'] : ['lock'],
    guarantees: [],
    inTime: [],
    parameters,
  };
}

interface Variation {
  /** The share of writes that get no response. Half of them take effect. */
  readonly lost?: number;
  readonly isFull?: boolean;
  /** Makes the system faulty. */
  readonly bug?: (op: Planned, completion: Completion, time: Nanos) => Completion;
}

/** A history of the workload and its finale, by default on a correct system. */
export function referenceHistory(
  workload: 'watch' | 'lease',
  seed: number,
  { lost = 0, isFull, bug }: Variation = {},
): History {
  const random = randomOf(seed);
  const reference = workload === 'watch' ? revisionStore(random.fork('lag')) : lessor();
  const options = optionsOf(workload, isFull);
  const { generator, finale } = workloads[workload]!;
  const events = simulateGenerator(onClients(phases(limit(300, generator(options)), finale(options))), {
    concurrency: 6,
    random: random.fork('workload'),
    complete(op, { time }) {
      const after = random.between(1, 200) * MILLISECOND;
      if (!['put', 'delete', 'batch', 'compact', 'revoke', 'renew'].includes(op.f) || !random.chance(lost)) {
        const completion = reference(op, time);
        return { ...(bug?.(op, completion, time) ?? completion), after };
      }
      if (random.chance(0.5)) reference(op, time);
      return { type: 'info', after };
    },
  });
  return historyOf(events);
}
