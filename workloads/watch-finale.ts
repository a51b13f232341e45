import { writesMadeBy } from '../checkers/watches/writes.ts';
import type { Op } from '../histories/op.ts';
import type {
  PollRequest,
  PollResult,
  RevisionedResult,
  WatchRequest,
  WatchResult,
} from '../histories/watch-operations.ts';
import { threadOf } from '../src/core/generator/context.ts';
import type { Generator, GeneratorContext, Thread } from '../src/core/generator/generator.ts';
import { timeLimit } from '../src/core/generator/limits.ts';
import { chain, phases, sequence } from '../src/core/generator/sequence.ts';
import { eachThread } from '../src/core/generator/threads.ts';
import { MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import { retriedUntilOk, stepwise } from './shared/final-reads.ts';
import type { WorkloadOptions } from './shared/workload.ts';

/** How long each final poll waits for messages. */
const POLL_WAIT = 300 * MILLISECOND;

/** The open stream of a thread. */
interface Stream {
  readonly id: number;
  readonly node: string | undefined;
  /** Each watch, with the revision up to which it has delivered all changes. */
  readonly watches: { readonly key: string | null; reached: number }[];
  finalPolls: number;
}

interface CatchUpOptions {
  /** The checker's bound for a stalled watch. */
  readonly stall: Nanos;
  /** Whether polls may request progress notifications. */
  readonly probes: boolean;
}

/**
 * The finale of the `watch` workload. It polls the open streams until they have delivered the last change, performs the final reads, and then
 * replays the remaining history on every node. A stream that does not catch up is polled for long enough to prove a stall.
 */
export function watchFinale(
  { nodes, concurrency }: WorkloadOptions,
  reads: Generator,
  { stall, probes }: CatchUpOptions,
): Generator {
  const feed = new Feed();
  let replays = 0;

  const drain = (thread: Thread): Generator =>
    timeLimit(
      stall + 2 * SECOND,
      stepwise(() => {
        const stream = feed.behind(thread);
        if (stream === undefined) return undefined;
        // After two polls, request a progress notification, because only a request reveals a connection that a fault has broken.
        const progress = probes && ++stream.finalPolls > 2;
        const value: PollRequest = { stream: stream.id, wait: POLL_WAIT, progress, drain: true };
        return { f: 'poll', node: stream.node, value };
      }),
    );

  /** Replays the history from the oldest revision. If the first watch only reveals a compaction, a second starts after it. */
  const replay = (thread: Thread, node: string): Generator => {
    let [from, tries] = [0, 0];
    return chain(() => {
      if (feed.oldest <= from || ++tries > 2) return null;
      from = feed.oldest;
      const value: WatchRequest = { stream: -++replays, watches: [{ from, key: null }] };
      return sequence(retriedUntilOk({ f: 'watch', node, value }), drain(thread));
    });
  };

  const nodesOf = (thread: Thread): string[] => nodes.filter((_, i) => i % concurrency === thread);
  const finale = phases(
    eachThread(drain),
    reads,
    eachThread((thread) => sequence(...nodesOf(thread).map((node) => replay(thread, node)))),
  );
  return {
    next: (context) => finale.next(context),
    observe(event, context) {
      feed.observe(event, context);
      finale.observe?.(event, context);
    },
  };
}

/** Tracks the acknowledged changes and the open streams of a run. */
class Feed {
  /** The oldest revision that is not known to be compacted. */
  oldest = 1;
  /** The last revision that changed each key. The entry for null covers all keys. */
  private readonly changed = new Map<string | null, number>();
  private readonly streams = new Map<Thread, Stream>();
  private readonly invocations = new Map<Thread, Op>();

  /** Returns the thread's stream if it is open and has yet to deliver a change. */
  behind(thread: Thread): Stream | undefined {
    const stream = this.streams.get(thread);
    return stream?.watches.some(({ key, reached }) => (this.changed.get(key) ?? 0) > reached)
      ? stream
      : undefined;
  }

  observe(event: Op, { concurrency }: GeneratorContext): void {
    const { process, type, f, value } = event;
    if (process === 'nemesis') return;
    const thread = threadOf(process, concurrency);
    if (type === 'invoke') {
      this.invocations.set(thread, event);
      return;
    }
    const invocation = this.invocations.get(thread);
    if (type !== 'ok' || f === 'watch') this.streams.delete(thread);
    if (type !== 'ok' || invocation === undefined) return;
    if (f === 'watch') {
      const { stream: id, watches: requested } = invocation.value as WatchRequest;
      const { created } = value as WatchResult;
      const watches = requested.map(({ from, key }, i) => ({
        key,
        reached: from === null ? created[i]! : from - 1,
      }));
      this.streams.set(thread, { id, node: invocation.node, watches, finalPolls: 0 });
    } else if (f === 'poll') this.onPoll(thread, value as PollResult);
    else
      for (const [key] of writesMadeBy({
        f,
        key: invocation.key,
        argument: invocation.value,
        result: value,
        outcome: type,
      }))
        for (const watched of [key, null])
          this.changed.set(
            watched,
            Math.max(this.changed.get(watched) ?? 0, (value as RevisionedResult).revision),
          );
  }

  private onPoll(thread: Thread, { messages, closed }: PollResult): void {
    for (const message of messages) {
      const watch = this.streams.get(thread)?.watches[message.watch ?? -1];
      if (watch === undefined) continue;
      if ('events' in message) watch.reached = Math.max(watch.reached, message.events.at(-1)?.[0] ?? 0);
      else if ('compacted' in message) {
        watch.reached = Number.POSITIVE_INFINITY;
        this.oldest = Math.max(this.oldest, message.compacted);
      }
    }
    if (closed) this.streams.delete(thread);
  }
}
