import { OK } from '../../histories/op.ts';
import type { Budget, Checker, Compared, Verdict } from '../checker.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { withWholeHistoryIndices } from '../renumbered.ts';
import { type Intervals, intervalsOf } from './intervals.ts';
import { rejectMisspeltFields } from './model-fields.ts';
import { screenModel } from './model-screen.ts';
import { type ModelName, namedModel } from './models/named.ts';
import { screenRegisters } from './register/screen.ts';
import type { ScreeningResults } from './screened.ts';
import { searchAll } from './search/schedule.ts';
import { type OwnModel, withModelDefaults } from './user-model.ts';
import { withVacuousModel } from './vacuous-model.ts';

/** Options of `linearizable`. */
export interface LinearizableOptions<S = unknown> {
  /**
   * The model of each object in the history: a known one, `register` by default, or your own: `{ init, step }`. A history without
   * keys is one object.
   */
  readonly model?: ModelName | OwnModel<S>;
  /** The initial value of a register (default `null`) or counter (default 0). */
  readonly initial?: unknown;
  /** The initial values of individual registers of a `multi-register`, by name. */
  readonly initialKeys?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * Linearizability (Herlihy and Wing 1990): every operation appears to take effect at one instant between its
 * invocation and its completion, and the results match the model in that order. Objects are independent of
 * each other.
 *
 * Registers, queues, stacks and sets whose values are written once are decided in about linear time; the rest
 * is searched, within the budget. For broken registers, `details.staleness` says how stale they were.
 */
export function linearizable<S = unknown>(options: LinearizableOptions<S> = {}): Checker {
  requireKnownOptions('linearizable', options, { model: 0, initial: 0, initialKeys: 0 });
  const { model = 'register', initial = null, initialKeys } = options;
  if (typeof model !== 'string') rejectMisspeltFields('linearizable', model);
  const chosen = typeof model === 'string' ? namedModel(model, initial, initialKeys) : model;
  const name = chosen?.name ?? 'register';
  return {
    name: 'linearizable',
    about: `Each operation on a ${name} took effect at one instant between its invocation and its completion.`,
    selectsValues: typeof model !== 'string',
    check(history, { budget }) {
      const intervals = intervalsOf(history);
      const screened =
        chosen === undefined
          ? screenRegisters(intervals, initial)
          : screenModel(intervals, withModelDefaults(chosen, history));
      const compared = comparedIn(intervals, typeof model === 'string' ? UPDATES : []);
      const verdict = { ...conclude(intervals, screened, budget), compared };
      return typeof model === 'string' ? verdict : withVacuousModel(verdict, model, history);
    },
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

function conclude(intervals: Intervals, screened: ScreeningResults, budget: Budget): Verdict {
  const { tasks } = screened;
  // Skip the search if screening already found an anomaly.
  const decided = screened.anomalies.length > 0;
  const searched = searchAll(decided ? [] : tasks, budget);
  const anomalies = [...screened.anomalies, ...searched.anomalies].sort(
    (a, b) => a.ops.length - b.ops.length,
  );
  const undecided = decided ? tasks.length : searched.undecided;
  return {
    checker: 'linearizable',
    valid: anomalies.length > 0 ? false : undecided > 0 ? 'unknown' : true,
    anomalies: anomalies.map((anomaly) => withWholeHistoryIndices(anomaly, intervals.history)),
    counts: {
      operations: intervals.call.length,
      objects: intervals.objects.length,
      broken: anomalies.length + screened.unreported,
      searched: tasks.length,
      steps: searched.steps,
      undecided,
    },
    vacuous: [...vacuity(intervals), ...screened.vacuous],
    ...(anomalies.length === 0 && searched.reason !== undefined ? { reason: searched.reason } : {}),
    ...(anomalies.length > 0 && screened.details !== undefined
      ? { details: screened.details(anomalies) }
      : {}),
  };
}

/** Operations of the built-in models that succeed in every state, so that no order can contradict them. */
const UPDATES: readonly string[] = ['write', 'put', 'append', 'add', 'enqueue', 'push'];

/** Counts the results that constrain the order: those of successful operations, unless an update only repeats its argument. */
function comparedIn({ history, call, ret, outcome }: Intervals, updates: readonly string[]): Compared {
  const isUpdate = history.fNames.map((f) => updates.includes(f));
  let count = 0;
  for (let op = 0; op < call.length; op++) {
    if (outcome[op] !== OK) continue;
    const [begin, end] = [call[op]!, ret[op]!];
    if (!isUpdate[history.f[begin]!] || hasOwnResult(history.value(begin), history.value(end))) count++;
  }
  return { count, unit: 'result' };
}

function hasOwnResult(argument: unknown, result: unknown): boolean {
  return result !== argument && (typeof result === 'boolean' || typeof result === 'number');
}

function vacuity({ outcome }: Intervals): string[] {
  if (outcome.length === 0) return ['no client performed an operation'];
  return outcome.includes(OK) ? [] : ['no operation ever succeeded'];
}
