import { groupBy } from '../../../../checkers/history/operations.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Baseline } from './baseline.ts';
import { type Attempt, isRejection, isSuccess } from './check-clients.ts';
import type { Demand, Demands } from './demands.ts';

export const FILLED = 'this check may have filled the store';

/** Returns why a demand that was not met within the bound still proves no violation, if there is a reason. */
export function doubtAbout(
  demand: Demand,
  demands: Demands,
  baseline: Baseline,
  { began, now }: { readonly began: Nanos; readonly now: Nanos },
): string | undefined {
  const { kinds } = baseline;
  const { op, kind, isPinned } = demand;
  const since = (time: Nanos, attempts: Attempt[]): Attempt[] =>
    attempts.filter((attempt) => attempt.time >= time);
  const [own, ofKind] = [demands.attemptsFor(demand), demands.attemptsFor({ ...demand, subjects: [] })];
  const late = since(began + (now - began) / 4, own);
  const isRejected = late.every(isRejection);
  // One operation of a session or of a user's workload may rightly fail for ever, so the failure must recur with others.
  const mayBeRight = kinds.needsSession(op.f) || (kinds.isUserWorkload && isRejected);
  const alike = kinds.isUserWorkload ? since(began, kinds.keysOf(op).length > 0 ? own : ofKind) : late;
  if (mayBeRight && alike.every((attempt) => attempt.op === op || isSuccess(attempt)))
    return 'the workload did not generate such an operation again';
  if (late.length > 0 && late.every(({ completion }) => kinds.isMismatch(op.f, completion)))
    return 'the latest attempts were all mismatches';
  if (isPinned || !isRejected || kinds.isReadOnly(kind) || !baseline.isNew(op)) return undefined;
  // A store that this check has filled has accepted new data before this operation, and none since.
  const creations = ofKind.filter((attempt) => isSuccess(attempt) && baseline.isNew(attempt.op));
  const [last] = [...groupBy(creations, (attempt) => attempt.op.key ?? attempt).values()].at(-1) ?? [];
  const isFilled =
    last !== undefined && ofKind.indexOf(last) < ofKind.findIndex((attempt) => attempt.op === op);
  return isFilled ? FILLED : undefined;
}
