import { finalState } from '../../../../checkers/any-run/final-state.ts';
import { INVARIANT_EVENT, type InvariantRecord } from '../../../../checkers/any-run/promises.ts';
import { isObservation } from '../../../../checkers/any-run/reads.ts';
import { uncheckedOperations } from '../../../../checkers/any-run/unchecked.ts';
import { unverifiedWrites } from '../../../../checkers/any-run/unverified-writes.ts';
import { blindSpot } from '../../../../checkers/blind-spot.ts';
import { type BlindSpot, DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { escapeVerdict, runChecker } from '../../../../checkers/compose.ts';
import { operationsOf } from '../../../../checkers/history/operations.ts';
import type { History } from '../../../../histories/history.ts';
import { NEMESIS } from '../../../../histories/op.ts';
import type { LedgerEvidence } from '../../ledger/ledger.ts';
import { blindSpotVerdicts } from '../../spec/blind-spots.ts';
import { TESTER } from '../run/tester.ts';
import { unreadWrites } from './unread-writes.ts';

/** Judges whether a function test verified what it declared. Returns only verdicts with a finding or a blind spot. */
export function evidenceVerdicts(
  history: History,
  { checked, onlyAsserts, unanswered, uncheckedFault }: LedgerEvidence,
  lenient: boolean,
): Verdict[] {
  const evaluated = evaluatedInvariants(history);
  const unansweredSpots = Object.entries(unanswered)
    .filter(([name]) => !evaluated.has(name))
    .map(([name, error]) =>
      blindSpot(
        `unanswered-invariant:${name}`,
        `the condition of "${name}" always threw or timed out: ${error}`,
      ),
    );
  // Acknowledged but unverified writes are reported in more detail by the `vacuity` checker, so do not report them twice.
  const isReported = unverifiedWrites(history, checked.length > 0).length > 0;
  const afterFault = isReported || uncheckedFault === undefined ? [] : [nothingChecked(uncheckedFault)];
  if (checked.length > 0) {
    const needsOperations =
      !lenient && evaluated.size === 0 && checked.some(({ covers }) => covers.length > 0);
    if (needsOperations && !history.process.some((process) => process !== NEMESIS))
      return [nothingVerified('check(...) was called, but no operation was recorded')];
    const final = runChecker(finalState({ finalReads, lenient }), history, { budget: DEFAULT_BUDGET });
    const hasNothingToReport = final.valid === true && final.vacuous.length === 0;
    return [
      ...(hasNothingToReport ? [] : [final]),
      ...blindSpots([
        ...uncheckedOperations(history, checked),
        ...(isReported ? [] : unreadWrites(history)),
        ...afterFault,
        ...unansweredSpots,
      ]),
    ];
  }
  // An invariant may verify operations without a checker. An `eventually` before the last operation does not count: it is
  // often just a health check.
  const lastOperation = history.process.findLastIndex((process) => process !== NEMESIS);
  const isVerifying = ({ kind, event }: Evaluation) => kind === 'always' || event > lastOperation;
  const unchecked =
    onlyAsserts || [...evaluated.values()].some(isVerifying) ? [] : uncheckedOperations(history, []);
  if (evaluated.size > 0 || unansweredSpots.length === 0)
    return blindSpots([...unchecked, ...afterFault, ...unansweredSpots]);
  return [nothingVerified(unansweredSpots.map(({ text }) => text).join('; ')), ...blindSpots(unchecked)];
}

function nothingChecked(fault: string): BlindSpot {
  return blindSpot(
    'unchecked-fault',
    `nothing was checked after ${fault}: no assertion, always(...) or eventually(...) ran, and no check(...) saw a later operation`,
  );
}

function nothingVerified(why: string): Verdict {
  const reason = `nothing was verified: ${why}`;
  return escapeVerdict({
    checker: 'evidence',
    valid: 'unknown',
    anomalies: [],
    counts: {},
    vacuous: [],
    reason,
  });
}

function blindSpots(spots: readonly BlindSpot[]): Verdict[] {
  return blindSpotVerdicts('evidence', spots).map(escapeVerdict);
}

/** The kind of an invariant, and the last event that records a result of it. */
interface Evaluation {
  readonly kind: 'always' | 'eventually';
  readonly event: number;
}

/** Returns each invariant that was evaluated at least once, by name. */
function evaluatedInvariants(history: History): Map<string, Evaluation> {
  const names = new Map<string, Evaluation>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.fName(i) !== INVARIANT_EVENT) continue;
    const { promise, name, held } = history.value(i) as InvariantRecord;
    if (held !== undefined && (promise === 'always' || promise === 'eventually'))
      names.set(name, { kind: promise, event: i });
  }
  return names;
}

/**
 * Returns the reads that the test made on purpose after its last update. A client of a mixed workload may happen
 * to end with a read while faults are still being repaired, so a read counts only if it comes from the test
 * itself or from a host that was not active before.
 */
function finalReads(history: History): number[] {
  const operations = operationsOf(history);
  const last = operations.findLastIndex(({ f }) => !isObservation(f));
  if (last < 0) return [];
  const active = new Set(operations.slice(0, last + 1).map(({ node }) => node));
  const reads = operations.slice(last + 1);
  const deliberate = reads.filter(({ node }) => node === TESTER || !active.has(node));
  return deliberate.map(({ begin }) => begin);
}
