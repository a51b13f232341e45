// Joins the operations of the recovery check to the history of their run.
import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import { serverErrors } from '../../../../checkers/any-run/server-errors.ts';
import { DEFAULT_BUDGET } from '../../../../checkers/checker.ts';
import { runCheckers } from '../../../../checkers/compose.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import { groupBy } from '../../../../checkers/history/operations.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { History } from '../../../../histories/history.ts';
import { isInternalError } from '../../../../histories/internal-errors.ts';
import type { Op } from '../../../../histories/op.ts';
import { CONTINUED, type Continued } from '../../../../histories/stuck-events.ts';
import { ACROSS_NODES } from '../../../../workloads/guarantees/checkers-for.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { violationsIn } from '../../judging/continuation.ts';
import type { Attempt } from './check-clients.ts';
import type { RunState } from './run-state.ts';

interface Progress extends Continued {
  /** The number of attempts that precede the repetitions of the run's own operations. */
  readonly freshAttempts: number;
}

/** Returns the events to append to a run's history, if its checkers find a violation only with these attempts. */
export function violatingEvents(
  state: RunState,
  earlier: readonly Op[],
  attempts: readonly Attempt[],
  { freshAttempts, hasFinalReads }: Progress,
): Op[] {
  const { test, baseline } = state;
  const fresh = attempts.slice(0, freshAttempts);
  const { kept, isComplete } = withoutRepetitions(state, earlier, fresh);
  // The check sends no session tokens, so its operations must not form sessions.
  const isSessionless = test.workloadOptions.guarantees.includes(ACROSS_NODES);
  const events = attempts
    .flatMap((attempt) => {
      const pair = isInternalError(attempt.error ?? '') ? attempt.events : (kept.get(attempt) ?? []);
      const process = isSessionless ? ++baseline.maxProcess : attempt.events[0].process;
      return pair.map((event) => ({ ...event, process }));
    })
    .sort((a, b) => a.index - b.index);
  if (events.length === 0) return [];
  const value: Continued = { hasFinalReads: hasFinalReads && isComplete };
  events.unshift({ index: 0, time: events[0]!.time, process: 'nemesis', type: 'info', f: CONTINUED, value });
  const checkers = [
    ...[...test.workload.checkers(test.workloadOptions), ...test.checkers].filter(
      ({ covers }) => covers?.length !== 0,
    ),
    ...(test.servers ? [serverErrors()] : []),
  ];
  const judge = (all: readonly Op[]) => runCheckers(checkers, historyOf(all), { budget: DEFAULT_BUDGET });
  if (!judge([...earlier, ...events]).some((verdict) => violationsIn(verdict, test, value).length > 0))
    return [];
  return judge(earlier).some(({ valid }) => valid === false) ? [] : events;
}

/** Appends events to a history. Their times are raised to that of its last event, which the world may have reported meanwhile. */
export function withEvents(history: History, events: readonly Op[]): History {
  if (events.length === 0) return history;
  const end = history.time[history.length - 1]!;
  return historyOf([...history, ...events.map((event) => ({ ...event, time: Math.max(end, event.time) }))]);
}

/**
 * Checkers rely on unique values, but the check repeats updates. Omits each failed attempt that was repeated, and all attempts after the
 * repetition of an update that may have taken effect. Registers are independent, so only the affected key ends there.
 */
function withoutRepetitions(
  { test, baseline: { kinds } }: RunState,
  earlier: readonly Op[],
  attempts: readonly Attempt[],
): { readonly kept: ReadonlyMap<Attempt, readonly Op[]>; readonly isComplete: boolean } {
  const isUpdate = ({ op, kind }: Attempt): boolean => !kinds.isReadOnly(kind) && !isReadOnly(op);
  // After a script, a new generator may draw the script's values again.
  const scripted = test.spec.script?.operations === undefined ? [] : earlier;
  const used = new Set(scripted.filter(({ type }) => type === 'invoke').flatMap(writesOf));
  const omitted = new Set<Attempt>();
  const ends = new Map<unknown, number>();
  const scopeOf = ({ op }: Attempt): unknown => (test.workload.name === 'register' ? op.key : undefined);
  for (const group of groupBy(attempts.filter(isUpdate), ({ op }) => op).values()) {
    const first = group.findIndex(({ completion }) => completion.type !== 'fail');
    for (const failed of group.slice(0, first)) omitted.add(failed);
    const repeat = writesOf(group[0]!.op).some((write) => used.has(write))
      ? group[0]
      : first < 0
        ? undefined
        : group[first + 1];
    if (repeat === undefined) continue;
    const scope = scopeOf(repeat);
    ends.set(scope, Math.min(ends.get(scope) ?? Number.POSITIVE_INFINITY, repeat.events[0].index));
  }
  const kept = new Map<Attempt, readonly Op[]>();
  for (const attempt of attempts) {
    const [invocation, completion] = attempt.events;
    const end = ends.get(scopeOf(attempt)) ?? Number.POSITIVE_INFINITY;
    if (omitted.has(attempt) || invocation.index >= end) continue;
    // An operation in flight may explain an earlier read, but its own result may show the repetition.
    const isOpen = completion.index > end && completion.type !== 'fail';
    const unknown: Op = { ...completion, type: 'info', value: invocation.value, error: 'omitted' };
    kept.set(attempt, [invocation, isOpen ? unknown : completion]);
  }
  return { kept, isComplete: ends.size === 0 };
}

/** Identifies each value that an operation writes, with its key. */
function writesOf(op: Invocation): unknown[] {
  const { f, key, value } = op;
  if (!Array.isArray(value)) return isReadOnly(op) ? [] : [identity([key, value])];
  if (f === 'cas') return [identity([key, value[1]])];
  if (!value.every(Array.isArray)) return [identity([key, value])];
  return value.flatMap(([step, ...rest]) => (isReadOnly({ f: step, value: null }) ? [] : identity(rest)));
}
