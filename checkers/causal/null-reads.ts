// A read of null may have seen the initial value or any deletion, but the checkers need the write that each read saw.
// This module rules out candidates until one remains. It never guesses, because a wrong guess is a false positive.
import { INVOKE } from '../../histories/op.ts';
import { lowerBound } from '../../src/core/binary-search.ts';
import type { Budget } from '../checker.ts';
import { type CausalOrder, causalOrderOf } from './causal-order.ts';
import { guaranteeViolations, type SessionGuarantee } from './guarantee-violations.ts';
import { INITIAL, NO_SOURCE, readSessions, type Sessions } from './sessions.ts';
import { writesByKey } from './writes-by-key.ts';

/** The rules of a consistency model for reads of null. */
export interface NullRules {
  /** The writes that a read must see: its causal past, or the writes that these session guarantees require. */
  readonly mustSee: 'causal-past' | readonly SessionGuarantee[];
  /** Whether a read of the initial value constrains the order of other operations, as in sequential consistency. */
  readonly ordersInitialReads: boolean;
}

export interface ResolvedReads {
  /** The sessions, without the undecided reads. */
  readonly sessions: Sessions;
  /** The possible sources of each undecided read, in the form of `sources`. Undefined if there are too many to list. */
  readonly undecided: ReadonlyMap<number, readonly number[] | undefined>;
  /** The possible sources of the reads that `sessions` resolves to the initial value, which constrains nothing so far. */
  readonly assumed: ReadonlyMap<number, readonly number[] | undefined>;
}

/** Each resolved read extends the causal order, which may resolve further reads in the next round. */
const MAX_ROUNDS = 12;
const MAX_CANDIDATES = 100;

/** Resolves the reads of null that have only one possible source. */
export function resolveNullReads(unresolved: Sessions, rules: NullRules, budget: Budget): ResolvedReads {
  let sessions = unresolved;
  for (let round = 0; sessions.nullReads.length > 0; round++) {
    const candidates = [...candidatesOf(sessions, rules, budget)];
    const forced = candidates.filter(([, sources]) => sources?.length === 1 && sources[0] !== INITIAL);
    if (forced.length > 0 && round < MAX_ROUNDS) {
      sessions = withSources(
        sessions,
        forced.map(([read, sources]) => [read, sources![0]!]),
      );
      continue;
    }
    const undecided = new Map(
      candidates.filter(([, sources]) => rules.ordersInitialReads || sources?.[0] !== INITIAL),
    );
    return {
      sessions: withSources(
        sessions,
        candidates.map(([read]) => [read, undecided.has(read) ? NO_SOURCE : INITIAL]),
      ),
      undecided,
      assumed: new Map(candidates.filter(([read]) => !undecided.has(read))),
    };
  }
  return { sessions, undecided: new Map(), assumed: new Map() };
}

/** Reads the sessions again, with further entries in `sources`. */
export function withSources(
  { history, options }: Sessions,
  further: readonly (readonly [read: number, source: number])[],
): Sessions {
  const sources = new Map([...(options.sources ?? []), ...further]);
  // Only duplicate writes make a history unreadable, and this history has been read before.
  return readSessions(history, { ...options, sources }) as Sessions;
}

/** Lists the possible sources of each read of null, with `INITIAL` first. */
function candidatesOf(
  sessions: Sessions,
  { mustSee }: NullRules,
  budget: Budget,
): Map<number, number[] | undefined> {
  const { history, event, writer, nullReads } = sessions;
  const [reads, writes] = [new Map<number, number>(), new Map<number, number>()];
  for (const [op, i] of event.entries())
    (writer[op] === op ? writes : reads).set(history.type[i] === INVOKE ? i : history.pair[i]!, op);
  const hiddenFrom =
    mustSee === 'causal-past' ? causallyHidden(sessions, budget) : hiddenBy(mustSee, sessions);
  return new Map(
    nullReads.map(({ invocation, mayBeInitial, deletions, count }) => {
      const read = history.origin(invocation);
      if (count > MAX_CANDIDATES) return [read, undefined];
      const isHidden = hiddenFrom(reads.get(invocation)!);
      // An indeterminate deletion that no read has seen is in no session, so nothing has overwritten it.
      const visible = deletions.slice(0, count).filter((i) => !writes.has(i) || !isHidden(writes.get(i)!));
      const sources = [
        ...(mayBeInitial && !isHidden(INITIAL) ? [INITIAL] : []),
        ...visible.map((i) => history.origin(i)),
      ];
      // Every source is then a violation. The latest deletion gives the shortest counterexample.
      return [read, sources.length === 0 ? [history.origin(deletions[count - 1]!)] : sources];
    }),
  );
}

/** Returns a test for the sources that were overwritten by a write that `read` must see. */
type Hidden = (read: number) => (source: number) => boolean;

function causallyHidden(sessions: Sessions, budget: Budget): Hidden {
  const past = causalPastOf(sessions, budget);
  if (past === undefined) return () => () => false;
  return (read) => {
    const latest = past.latestWrites(read, sessions.key[read]!);
    return (source) => past.hides(latest, source);
  };
}

export interface CausalPast {
  readonly order: CausalOrder;
  /** Each session's last write of `key` that is `op` or happened before it. */
  latestWrites(op: number, key: number): number[];
  /** Whether one of these writes overwrote `source`. */
  hides(writes: readonly number[], source: number): boolean;
}

/** Returns undefined if the causal order is cyclic or too large. */
export function causalPastOf(sessions: Sessions, budget: Budget): CausalPast | undefined {
  const order = causalOrderOf(sessions, budget);
  if ('reason' in order || 'cycle' in order) return undefined;
  const { keyStart, slotStart, slotSession, positions, writes } = writesByKey(sessions);
  const latestWrites = (read: number, key: number): number[] => {
    const latest: number[] = [];
    for (let slot = keyStart[key]!; slot < keyStart[key + 1]!; slot++) {
      const end = lowerBound(
        positions,
        order.known(read, slotSession[slot]!),
        slotStart[slot]!,
        slotStart[slot + 1]!,
      );
      if (end > slotStart[slot]!) latest.push(writes[end - 1]!);
    }
    return latest;
  };
  const hides = (latest: readonly number[], source: number): boolean =>
    latest.some((write) => source === INITIAL || (write !== source && order.covers(write, source)));
  return { order, latestWrites, hides };
}

function hiddenBy(guarantees: readonly SessionGuarantee[], sessions: Sessions): Hidden {
  const mustSeeWrite = new Set<number>();
  for (const guarantee of guarantees)
    guaranteeViolations(guarantee, sessions, (read) => {
      mustSeeWrite.add(read);
      return true;
    });
  return (read) => (source) => source === INITIAL && mustSeeWrite.has(read);
}
