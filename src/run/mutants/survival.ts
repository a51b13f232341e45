import { isReadName } from '../../../checkers/any-run/reads.ts';
import { uncheckedOperations } from '../../../checkers/any-run/unchecked.ts';
import { count, formatTime } from '../../../checkers/history/describe.ts';
import { type Operation, operationsOf } from '../../../checkers/history/operations.ts';
import type { History } from '../../../histories/history.ts';
import {
  ALL_HOSTS,
  isDiskSabotage,
  type Sabotage,
  type SabotageLog,
} from '../../core/faults/sabotage/sabotage.ts';
import { readsInTransaction } from '../../core/faults/sabotage/saboteur.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import { operationKinds } from './survey.ts';

/** Explains why a passing run missed a sabotage that took effect. `crash` describes a crash that the test tolerated. */
export function explainSurvival(
  sabotage: Sabotage,
  log: SabotageLog,
  performed: UnjudgedRun,
  crash: string | undefined,
): string {
  const { kind, target } = sabotage;
  const isAmbiguous =
    (kind === 'twice' || kind === 'skip') &&
    operationKinds(performed.history).some(({ f, mayRead }) => f === target && mayRead);
  const hint = isAmbiguous
    ? ` (if ${target} only reads, this is harmless; begin its name with "read" or "get")`
    : '';
  return `your test would not notice ${harmOf(sabotage)}: ${causeOf(sabotage, log, performed, crash)}${hint}`;
}

function harmOf({ kind, target }: Sabotage): string {
  if (isDiskSabotage(kind)) return `lost writes on ${target === ALL_HOSTS ? 'all hosts' : target}`;
  if (kind === 'twice') return `a duplicated ${target}`;
  return isReadName(target) ? `a stale ${target}` : `a lost ${target}`;
}

function causeOf(
  sabotage: Sabotage,
  log: SabotageLog,
  { history, evidence }: UnjudgedRun,
  crash: string | undefined,
): string {
  const { kind, target } = sabotage;
  const [first, last] = [log.effects[0]!.at, log.effects.at(-1)!.at];
  const total = log.effects.reduce((sum, effect) => sum + effect.count, 0);
  const effect = isDiskSabotage(kind)
    ? `${count(total, 'disk change')} ${total === 1 ? 'was' : 'were'} undone`
    : `${count(total, 'call')} ${total === 1 ? 'was' : 'were'} sabotaged`;
  if (crash !== undefined) return `${crash}, and the test still passed`;
  const operations = operationsOf(history);
  if (operations.length === 0)
    return `it records no operations, and its assertions held although ${effect} by ${formatTime(last)}`;
  const reads = readsAmong(history, operations).filter(({ startTime }) => startTime >= first);
  if (isDiskSabotage(kind) && !reads.some(({ startTime }) => startTime >= last))
    return 'nothing reads after the last fault';
  if (reads.length === 0) return `nothing reads after the first ${target}`;
  const isWrittenBefore = operations.some(
    ({ f, outcome, endTime }) => outcome === 'ok' && endTime <= last && !isReadName(f),
  );
  if (isDiskSabotage(kind) && !isWrittenBefore) return 'no write is acknowledged before the last fault';
  const laterReads = reads.length === 1 ? 'later read' : count(reads.length, 'later read');
  if (evidence?.checked.length === 0)
    return `it calls no checker, and no assertion rejected the ${laterReads}`;
  const [unchecked] = evidence === undefined ? [] : uncheckedOperations(history, evidence.checked);
  return (
    unchecked?.text ?? `${effect}, and the checkers accepted the ${laterReads}${likelyReason(sabotage, log)}`
  );
}

/** The successful operations whose results depend on the state of the system. */
function readsAmong(history: History, operations: readonly Operation[]): Operation[] {
  const readingKinds = operationKinds(history).filter(
    ({ isRead, mayRead, echoes, results }) => isRead || mayRead || (!echoes && results.length > 1),
  );
  const names = new Set(readingKinds.map(({ f }) => f));
  return operations.filter(
    ({ f, outcome, argument }) => outcome === 'ok' && (names.has(f) || readsInTransaction(argument)),
  );
}

/** Suggests why a sabotage had no visible effect, as a suffix for the explanation. */
function likelyReason({ kind, target }: Sabotage, { hosts }: SabotageLog): string {
  if (kind === 'twice') return `; ${target} may be idempotent`;
  if (!isDiskSabotage(kind)) return '';
  return hosts.length > 1
    ? '; other hosts may have restored the data'
    : '; later writes may have replaced the lost ones';
}
