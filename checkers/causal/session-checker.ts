import type { History } from '../../histories/history.ts';
import type { Budget, Checker, Verdict } from '../checker.ts';
import { type CollectionModel, checkCollections } from '../collections/collections.ts';
import { Findings } from '../findings.ts';
import { count } from '../history/describe.ts';
import { PeriodicChecker } from '../online.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { reportFalseMismatches } from './false-mismatches.ts';
import { type NullRules, type ResolvedReads, resolveNullReads, withSources } from './null-reads.ts';
import { reportThinAir } from './report.ts';
import { REGISTER_FUNCTIONS, readSessions, type Sessions } from './sessions.ts';
import { ViewTooCostly } from './view.ts';

/** A consistency model that is defined by sessions and reads-from. */
export interface SessionModel extends NullRules, Pick<Checker, 'name' | 'about'> {
  /** The equivalent models of a grow-only set. */
  readonly forSets: readonly CollectionModel[];
  /** Checks registers. Returns a reason if it could not finish. */
  check(sessions: Sessions, findings: Findings, budget: Budget): string | undefined;
}

/** The sources of undecided reads are enumerated if there are at most this many combinations. */
const MAX_COMBINATIONS = 64;

/** Undecided reads are a blind spot above this share of all reads, and a note below it. */
const MAX_UNDECIDED_SHARE = 0.1;

/** Creates the checker of a model. It checks registers, or sets if the history has only `add` and `read`. */
export function sessionChecker(model: SessionModel, initial: InitialValues): Checker {
  const { name, about, forSets } = model;
  const isSet = ({ fNames }: History) =>
    fNames.includes('add') && !fNames.includes('write') && !fNames.includes('cas');
  return {
    name,
    about,
    looksAt: [...REGISTER_FUNCTIONS, 'add'],
    check: (history, { budget }) =>
      isSet(history)
        ? checkCollections(name, forSets, history, budget)
        : checkRegisters(model, history, initial, budget),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

function checkRegisters(
  model: SessionModel,
  history: History,
  initial: InitialValues,
  budget: Budget,
): Verdict {
  const unresolved = readSessions(history, initial);
  if ('reason' in unresolved) return unknown(model, unresolved.reason, {});
  const { sessions, undecided } = resolveNullReads(unresolved, model, budget);
  const verdict = judge(model, sessions, budget);
  if (verdict.valid !== true || undecided.size === 0) return verdict;
  let failure: Verdict | undefined;
  for (const sources of combinationsOf(undecided)) {
    const attempt = judge(model, withSources(sessions, sources), budget);
    if (attempt.valid !== false) return attempt;
    failure ??= attempt;
  }
  const reads = `${count(undecided.size, 'read')} of null`;
  if (failure !== undefined)
    return {
      ...failure,
      notes: [`the counterexample assumes one source for ${reads}; every other choice is a violation too`],
    };
  const text = `${reads} could have seen several deletions or the initial value, and went unchecked`;
  return undecided.size > MAX_UNDECIDED_SHARE * (undecided.size + verdict.counts.reads!)
    ? { ...verdict, vacuous: [...verdict.vacuous, text] }
    : { ...verdict, notes: [text] };
}

/** Lists all ways to choose a source for each read. The list is empty if there are too many. */
function combinationsOf(undecided: ResolvedReads['undecided']): (readonly [number, number])[][] {
  let combinations: (readonly [number, number])[][] = [[]];
  for (const [read, sources] of undecided) {
    if (sources === undefined || combinations.length * sources.length > MAX_COMBINATIONS) return [];
    combinations = combinations.flatMap((chosen) =>
      sources.map((source) => [...chosen, [read, source] as const]),
    );
  }
  return combinations;
}

function unknown({ name }: SessionModel, reason: string, counts: Verdict['counts']): Verdict {
  return { checker: name, valid: 'unknown', anomalies: [], counts, vacuous: [], reason };
}

function judge(model: SessionModel, sessions: Sessions, budget: Budget): Verdict {
  const findings = new Findings(sessions.history);
  for (const read of sessions.thinAir) reportThinAir(findings, sessions, read);
  const counts = countOps(sessions);
  let reason: string | undefined;
  try {
    reason = model.check(sessions, findings, budget);
  } catch (error) {
    if (!(error instanceof ViewTooCostly)) throw error;
    reason = 'the budget ran out while the views of the sessions were computed';
  }
  if (model.mustSee === 'causal-past' && !findings.any) reportFalseMismatches(sessions, findings, budget);
  if (reason !== undefined && !findings.any) return unknown(model, reason, counts);
  return findings.verdict(model.name, {
    compared: { count: counts.reads!, unit: 'read' },
    counts,
    vacuous: whyVacuous(sessions),
  });
}

function countOps({ size, count, writer }: Sessions): Record<string, number> {
  let writes = 0;
  for (let op = 0; op < size; op++) if (writer[op] === op) writes++;
  return { reads: size - writes, writes, sessions: count };
}

function whyVacuous({ size, writer, thinAir }: Sessions): string[] {
  let sawWrite = thinAir.length > 0;
  for (let op = 0; op < size && !sawWrite; op++) sawWrite = writer[op]! >= 0 && writer[op] !== op;
  return sawWrite ? [] : ['no read ever saw a written value'];
}
