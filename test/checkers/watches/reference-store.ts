import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type {
  PollRequest,
  WatchEvent,
  WatchMessage,
  WatchRequest,
} from '../../../histories/watch-operations.ts';
import type { Planned } from '../../../src/core/generator/generator.ts';
import { limit } from '../../../src/core/generator/limits.ts';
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

/** A correct store with revisions, whose watches lag at random. */
function revisionStore(random: RandomStream): Reference {
  const log: WatchEvent[] = [];
  const streams = new Map<number, { next: number; readonly key: string | null }[]>();
  const current = () => log.length + 1;
  const valueAt = (key: unknown, revision: number) =>
    log.findLast(([r, k]) => k === key && r <= revision)?.[2] ?? null;
  const change = (key: unknown, value: unknown) => log.push([current() + 1, String(key), value]);

  function poll({ stream, progress }: PollRequest): WatchMessage[] {
    const upTo = current() - random.int(3);
    const messages = streams.get(stream)!.flatMap((one, watch): WatchMessage[] => {
      const events = log.filter(([r, key]) => r >= one.next && r <= upTo && (one.key ?? key) === key);
      one.next = Math.max(one.next, upTo + 1);
      return events.length === 0 ? [] : [{ watch, events }];
    });
    return progress ? [...messages, { progress: upTo }] : messages;
  }

  return ({ f, key, value }) => {
    if (f === 'poll') return ok({ messages: poll(value as PollRequest) });
    if (f === 'get')
      return ok({ revision: current(), value: valueAt(key, (value as number | null) ?? current()) });
    if (f === 'watch') {
      const { stream, watches } = value as WatchRequest;
      streams.set(
        stream,
        watches.map(({ from, key }) => ({ next: from ?? current() + 1, key })),
      );
      return ok({ created: watches.map(current) });
    }
    const deleted = f === 'delete' && valueAt(key, current()) !== null;
    if (f === 'put' || deleted) change(key, deleted ? null : (value as { readonly value: unknown }).value);
    return ok({ revision: current(), ...(f === 'delete' && { deleted }) });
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

export function optionsOf(workload: 'watch' | 'lease'): WorkloadOptions {
  const parameters = readParameters(workloads[workload]!.parameters, {}, workload);
  return {
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 6,
    functions: ['lock'],
    guarantees: [],
    inTime: [],
    parameters,
  };
}

/** A history of the workload on a correct system. `lost`: the share of writes that take effect but get no response. */
export function referenceHistory(workload: 'watch' | 'lease', seed: number, lost = 0): History {
  const random = randomOf(seed);
  const reference = workload === 'watch' ? revisionStore(random.fork('lag')) : lessor();
  const events = simulateGenerator(
    onClients(limit(300, workloads[workload]!.generator(optionsOf(workload)))),
    {
      concurrency: 6,
      random: random.fork('workload'),
      complete(op, { time }) {
        const completion = reference(op, time);
        const isLost = ['put', 'delete', 'revoke', 'renew'].includes(op.f) && random.chance(lost);
        return { ...(isLost ? { type: 'info' } : completion), after: random.between(1, 200) * MILLISECOND };
      },
    },
  );
  return historyOf(events);
}
