import type { History } from '../../histories/history.ts';
import { cycleText, edgesOf, type Step } from '../causal/edges.ts';
import { describe, eventsOf, whyOverwritten } from '../causal/explain.ts';
import { type SessionModel, sessionChecker } from '../causal/session-checker.ts';
import { readSessions, type Sessions } from '../causal/sessions.ts';
import { writesByKey } from '../causal/writes-by-key.ts';
import type { Budget, Checker } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { joined, phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { rejectMisspeltFields } from '../linearizable/model-fields.ts';
import { type ModelName, namedModel } from '../linearizable/models/named.ts';
import { type OwnModel, withModelDefaults } from '../linearizable/user-model.ts';
import { withVacuousModel } from '../linearizable/vacuous-model.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { illegalCore } from './core.ts';
import { findInterleaving } from './interleaving.ts';
import { type Cycles, mustPrecede, type OrderConstraint } from './must-precede.ts';
import { checkWithModel } from './with-model.ts';

/** Options of `sequential`. */
export interface SequentialOptions<S = unknown> extends InitialValues {
  /** The model of each object in the history; default: a register. */
  readonly model?: ModelName | OwnModel<S>;
}

/**
 * Sequential consistency (Lamport 1979) of keyed registers, or of objects with another model: one sequence of
 * all operations that keeps each process's order explains every read. Operations as for `causal`; a `cas` is
 * atomic. NP-complete also for unique values (Gibbons and Korach 1997): ordering constraints decide most
 * histories, and a bounded search decides the rest. If the budget runs out, the verdict is unknown. A
 * violation comes with a minimal counterexample.
 */
export function sequential<S = unknown>(options: SequentialOptions<S> = {}): Checker {
  requireKnownOptions('sequential', options, { initial: 0, initialKeys: 0, model: 0 });
  const { model = 'register', ...values } = options;
  if (typeof model !== 'string') rejectMisspeltFields('sequential', model);
  const chosen =
    typeof model === 'string' ? namedModel(model, values.initial ?? null, values.initialKeys) : model;
  if (chosen !== undefined) return sequentialObjects(chosen, typeof model !== 'string');
  const registers: SessionModel = {
    name: 'sequential',
    about:
      'sequential consistency of registers: one total order that respects process order explains all results',
    mustSee: 'causal-past',
    ordersInitialReads: true,
    forSets: ['sequential'],
    check(sessions, findings, budget, isAttempt) {
      const decision = decide(sessions, budget);
      if (decision === 'legal') return undefined;
      if ('reason' in decision) return decision.reason;
      if (isAttempt)
        for (const part of 'cycle' in decision ? decision.all().map((cycle) => ({ cycle })) : [decision])
          reportDecision(findings, sessions, part);
      else report(findings, sessions.history, sessions, decision, budget);
      return undefined;
    },
  };
  return sessionChecker(registers, values);
}

function sequentialObjects<S>(model: OwnModel<S>, isOwn: boolean): Checker {
  return {
    name: 'sequential',
    about: `sequential consistency of a ${model.name ?? 'model'}: one total order that respects process order explains all results`,
    selectsValues: isOwn,
    check(history, { budget }) {
      const verdict = checkWithModel(history, withModelDefaults(model, history), budget);
      return isOwn ? withVacuousModel(verdict, model, history) : verdict;
    },
  };
}

type Decision = 'legal' | Cycles | { readonly stuckAt: readonly number[] } | { readonly reason: string };

function decide(sessions: Sessions, budget: Budget): Decision {
  const writes = writesByKey(sessions);
  const must = mustPrecede(sessions, writes, budget);
  if (!('edges' in must)) return must;
  const found = findInterleaving(sessions, writes, must, budget);
  return found === 'found' ? 'legal' : found;
}

/** Step budget for each attempt to shrink a counterexample. */
const SHRINKING_STEPS = 20_000;

function report(
  findings: Findings,
  history: History,
  sessions: Sessions,
  decision: Exclude<Decision, 'legal' | { reason: string }>,
  budget: Budget,
): void {
  const small = { ...budget, steps: Math.min(budget.steps, SHRINKING_STEPS) };
  const core = illegalCore(sessions, (part) => {
    const partial = readSessions(part, sessions.options);
    if ('reason' in partial) return false;
    const answer = decide(partial, small);
    return answer !== 'legal' && !('reason' in answer);
  });
  if (core === null) {
    reportDecision(findings, sessions, decision);
    return;
  }
  const partial = readSessions(core, sessions.options);
  if ('reason' in partial) throw new Error(partial.reason);
  const answer = decide(partial, small);
  if (answer === 'legal' || 'reason' in answer) reportDecision(findings, sessions, decision);
  else reportCore(findings, history, partial, answer);
}

function reportDecision(
  findings: Findings,
  sessions: Sessions,
  decision: { readonly cycle: readonly OrderConstraint[] } | { readonly stuckAt: readonly number[] },
): void {
  if ('cycle' in decision) {
    const ops = decision.cycle.flatMap(({ from, to, read }) => (read < 0 ? [from, to] : [from, to, read]));
    const explain = () => phrase`${cycleText(sessions, stepsOf(sessions, decision.cycle))}.`;
    const evidence = () => ({ edges: edgesOf(sessions, stepsOf(sessions, decision.cycle)) });
    findings.add('nonsequential', eventsOf(sessions, ops), explain, undefined, evidence);
    return;
  }
  const explain = () =>
    phrase`No order of the operations that respects process order explains every read. The longest valid prefix cannot be
      extended by any of these operations: ${joined(
        decision.stuckAt.map((op) => describe(sessions, op)),
        '; ',
      )}.`;
  findings.add('nonsequential', eventsOf(sessions, decision.stuckAt), explain);
}

/** Reports a minimized counterexample. `sessions` holds only its operations, a subset of `history`. */
function reportCore(
  findings: Findings,
  history: History,
  sessions: Sessions,
  decision: { readonly cycle: readonly OrderConstraint[] } | { readonly stuckAt: readonly number[] },
): void {
  const events = [...new Set(sessions.event)].sort((a, b) => a - b);
  const explain = () => {
    if ('cycle' in decision) return phrase`${cycleText(sessions, stepsOf(sessions, decision.cycle))}.`;
    const [only] = events;
    if (events.length === 1 && only !== undefined)
      return phrase`No order of the operations explains ${describe(sessions, 0)}.`;
    return phrase`No order of these ${events.length} operations both respects process order and explains every read.`;
  };
  const wanted = new Map(events.map((i) => [sessions.history.origin(i), i]));
  /** Maps events of the minimized history to events of `history`. */
  const places = new Map<number, number>();
  for (let i = 0; i < history.length; i++) {
    const event = wanted.get(history.origin(i));
    if (event !== undefined) places.set(event, i);
  }
  const evidence = () => {
    const edges = 'cycle' in decision ? edgesOf(sessions, stepsOf(sessions, decision.cycle)) : [];
    const inHistory = (event: number) => places.get(event)!;
    return { edges: edges.map((edge) => ({ ...edge, from: inHistory(edge.from), to: inHistory(edge.to) })) };
  };
  findings.add('nonsequential', [...places.values()], explain, undefined, evidence);
}

function stepsOf(sessions: Sessions, cycle: readonly OrderConstraint[]): Step[] {
  return cycle.map((must) => ({ from: must.from, to: must.to, ...whyBefore(sessions, must) }));
}

function whyBefore(sessions: Sessions, { why, read, from }: OrderConstraint): Pick<Step, 'kind' | 'why'> {
  switch (why) {
    case 'session':
      return { kind: 'process', why: ', by process order' };
    case 'read':
      return { kind: 'wr', why: ', which read its value' };
    case 'initial':
      return { kind: 'rw', why: ', because the first saw the initial value and the second overwrote it' };
    case 'overwritten':
      return { kind: 'ww', why: whyOverwritten(sessions, from, read) };
    case 'read-first':
      return { kind: 'rw', why: ', because the first saw a value that the second overwrote' };
  }
}
