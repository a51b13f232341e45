import type { History } from '../../histories/history.ts';
import type { Anomaly, Budget, Verdict } from '../checker.ts';
import { counterexample } from '../glossary/guarantees.ts';
import { describeOp } from '../history/describe.ts';
import { listed, phrase } from '../history/phrase.ts';
import { intervalsOf, NEVER } from '../linearizable/intervals.ts';
import type { AnyModel } from '../linearizable/model.ts';
import { type ModelProblem, modelProblems } from '../linearizable/search/model-problem.ts';
import { IMPOSSIBLE, NONE } from '../linearizable/search/problem.ts';

/** An operation on one of the objects, or on one of its independent parts. */
interface Step {
  readonly object: number;
  readonly kind: number;
  /** The operation's invocation, and the event that represents it in a counterexample. */
  readonly call: number;
  readonly event: number;
  /** Whether the operation may have had no effect. */
  readonly isOptional: boolean;
  isLast: boolean;
}

/** Maximum number of blocked operations named in the message. */
const MAX_NAMED = 6;

/** Overhead of one memoized state in bytes, in addition to its key. */
const STATE_BYTES = 80;

/**
 * Checks sequential consistency (Lamport 1979) against a model. It searches depth-first for an order of all
 * operations that respects process order, where a search state is each process's position plus the objects'
 * states. Operations are tried in invocation order, which quickly finds an order for most linearizable
 * histories.
 */
export function checkWithModel(history: History, model: AnyModel, budget: Budget): Verdict {
  const intervals = intervalsOf(history);
  const objects = intervals.objects.flatMap(({ from, to }) => modelProblems(model, intervals, from, to));
  const sessions = sessionsOf(history, objects);
  const found = interleave(sessions, objects, budget);
  const operations = sessions.reduce((sum, { length }) => sum + length, 0);
  const common = {
    checker: 'sequential',
    counts: { operations, steps: found.steps },
    compared: { count: operations, unit: 'operation' },
    vacuous: operations === 0 ? ['no operation ever succeeded'] : [],
  };
  if (found.state === 'legal') return { ...common, valid: true, anomalies: [] };
  if (found.state === 'over')
    return {
      ...common,
      valid: 'unknown',
      anomalies: [],
      reason: `the search ran out of its budget after ${found.steps} steps: it explained ${found.longest} of ${operations} operations`,
    };
  return { ...common, valid: false, anomalies: [anomalyOf(history, found, operations)] };
}

function sessionsOf(history: History, objects: readonly ModelProblem[]): readonly (readonly Step[])[] {
  const sessions = new Map<number, Step[]>();
  for (const [object, { count, call, ret, kind, optional }] of objects.entries())
    for (let op = 0; op < count; op++) {
      const process = history.process[call[op]!]!;
      const steps = sessions.get(process) ?? [];
      sessions.set(process, steps);
      const event = ret[op] === NEVER ? call[op]! : ret[op]!;
      steps.push({
        object,
        kind: kind[op]!,
        call: call[op]!,
        event,
        isOptional: optional[op] === 1,
        isLast: false,
      });
    }
  for (const steps of sessions.values()) steps.sort((a, b) => a.call - b.call).at(-1)!.isLast = true;
  return [...sessions.values()];
}

interface Found {
  /** `over` means that the budget ran out. */
  readonly state: 'legal' | 'illegal' | 'over';
  readonly steps: number;
  /** Length of the longest valid prefix, and the operations that cannot follow it. */
  readonly longest: number;
  readonly stuckAt: readonly Step[];
}

interface SearchState {
  /** Number of operations placed from each process. */
  readonly next: readonly number[];
  readonly states: readonly number[];
  readonly taken: number;
}

function interleave(
  sessions: readonly (readonly Step[])[],
  objects: readonly ModelProblem[],
  budget: Budget,
): Found {
  const seen = new Set<string>();
  const stack: SearchState[] = [
    { next: sessions.map(() => 0), states: objects.map(({ automaton }) => automaton.initial), taken: 0 },
  ];
  const maxStates = budget.bytes / (STATE_BYTES + 8 * (sessions.length + objects.length));
  let steps = 0;
  let longest = -1;
  let stuckAt: readonly Step[] = [];
  for (let place = stack.pop(); place !== undefined; place = stack.pop()) {
    const { next, states, taken } = place;
    const key = `${next.join()} ${states.join()}`;
    if (seen.has(key)) continue;
    seen.add(key);
    const ahead = sessions.flatMap((session, s) => {
      const step = session[next[s]!];
      return step === undefined ? [] : [{ s, step }];
    });
    const needed = ahead.filter(({ step }) => !step.isOptional || !step.isLast);
    if (needed.length === 0) return { state: 'legal', steps, longest: taken, stuckAt: [] };
    if (taken > longest) {
      longest = taken;
      stuckAt = needed.map(({ step }) => step);
    }
    const successors: { readonly call: number; readonly place: SearchState }[] = [];
    for (const { s, step } of ahead) {
      if (++steps > budget.steps || seen.size > maxStates) return { state: 'over', steps, longest, stuckAt };
      const { object, kind, call } = step;
      const onward = { next: next.with(s, next[s]! + 1), taken: taken + 1 };
      if (step.isOptional && !step.isLast) successors.push({ call, place: { ...onward, states } });
      const after = objects[object]!.automaton.step(kind, states[object]!);
      if (after === IMPOSSIBLE) continue;
      successors.push({ call, place: { ...onward, states: states.with(object, after) } });
      // A read-only operation is placed now, without trying the alternatives. An unchanged state is not
      // enough: a write of the current value may be needed later, to restore that value.
      if (objects[object]!.effect[kind] === NONE && !step.isOptional) {
        successors.splice(0, successors.length - 1);
        break;
      }
    }
    // Push the earliest invocation last, so that it is tried first.
    successors.sort((a, b) => b.call - a.call);
    for (const { place: successor } of successors) stack.push(successor);
  }
  return { state: 'illegal', steps, longest, stuckAt };
}

function anomalyOf(history: History, { longest, stuckAt }: Found, operations: number): Anomaly {
  const named = stuckAt.slice(0, MAX_NAMED).map(({ call }) => describeOp(history, call));
  const text =
    longest === 0
      ? phrase`No operation can come first, because the first operation of every process is impossible in the model's initial state: ${listed(named)}.`
      : phrase`No order of the operations both respects process order and satisfies the model. The longest valid sequence has ${longest}
          of ${operations} operations. After it, the next operation of every process is invalid: ${listed(named)}.`;
  return {
    kind: 'nonsequential',
    ...counterexample('nonsequential', text),
    ops: stuckAt.map(({ event }) => history.origin(event)),
  };
}
