import type { History } from '../../histories/history.ts';
import type { Budget, Checker, CheckOptions, Verdict } from '../checker.ts';
import { type CollectionModel, checkCollections } from '../collections/collections.ts';
import { Findings } from '../findings.ts';
import { PeriodicChecker } from '../online.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { withAmbiguousReads } from './ambiguous-reads.ts';
import { Mismatches } from './mismatches.ts';
import { type NullRules, resolveNullReads } from './null-reads.ts';
import { reportThinAir } from './report.ts';
import { REGISTER_FUNCTIONS, readSessions, type Sessions } from './sessions.ts';
import { ViewTooCostly } from './view.ts';

/** A consistency model that is defined by sessions and reads-from. */
export interface SessionModel extends NullRules, Pick<Checker, 'name' | 'about'> {
  /** The equivalent models of a grow-only set. */
  readonly forSets: readonly CollectionModel[];
  /** Checks registers. Returns a reason if it could not finish. An attempt of a search needs no minimal counterexample. */
  check(
    sessions: Sessions,
    findings: Findings,
    budget: Budget,
    isAttempt: boolean,
    isPreliminary: boolean,
  ): string | undefined;
}

/** Creates the checker of a model. It checks registers, or sets if the history has only `add` and `read`. */
export function sessionChecker(model: SessionModel, initial: InitialValues): Checker {
  const { name, about, forSets } = model;
  const isSet = ({ fNames }: History) =>
    fNames.includes('add') && !fNames.includes('write') && !fNames.includes('cas');
  return {
    name,
    about,
    looksAt: [...REGISTER_FUNCTIONS, 'add'],
    check: (history, options) =>
      isSet(history)
        ? checkCollections(name, forSets, history, options.budget)
        : checkRegisters(model, history, initial, options),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

function checkRegisters(
  model: SessionModel,
  history: History,
  initial: InitialValues,
  { budget, isPreliminary }: CheckOptions,
): Verdict {
  const unresolved = readSessions(history, initial);
  if ('reason' in unresolved) return unknown(model, unresolved.reason, {});
  const resolved = resolveNullReads(unresolved, model, budget);
  const verdict = judge(model, resolved.sessions, budget, false, isPreliminary);
  if (verdict.valid === false || (isPreliminary && model.mustSee !== 'causal-past')) return verdict;
  const findings = new Findings(history);
  const mismatches = new Mismatches(resolved.sessions, model, budget);
  mismatches.reportImpossible(findings);
  const { counts, compared, vacuous } = verdict;
  if (findings.any) return findings.verdict(model.name, { counts, compared, vacuous });
  if (verdict.valid !== true || isPreliminary) return verdict;
  return withAmbiguousReads(verdict, resolved, mismatches, (...input) => judge(model, ...input), budget);
}

function unknown({ name }: SessionModel, reason: string, counts: Verdict['counts']): Verdict {
  return { checker: name, valid: 'unknown', anomalies: [], counts, vacuous: [], reason };
}

function judge(
  model: SessionModel,
  sessions: Sessions,
  budget: Budget,
  isAttempt: boolean,
  isPreliminary = false,
): Verdict {
  const findings = new Findings(sessions.history);
  for (const read of sessions.thinAir) reportThinAir(findings, sessions, read);
  const counts = countOps(sessions);
  let reason: string | undefined;
  try {
    reason = model.check(sessions, findings, budget, isAttempt, isPreliminary);
  } catch (error) {
    if (!(error instanceof ViewTooCostly)) throw error;
    reason = 'the budget ran out while the views of the sessions were computed';
  }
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
