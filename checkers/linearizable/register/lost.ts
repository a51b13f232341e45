import type { History } from '../../../histories/history.ts';
import type { Anomaly } from '../../checker.ts';
import { counterexample } from '../../glossary/guarantees.ts';
import { describeOp, formatValue } from '../../history/describe.ts';
import { healingOf } from '../../history/final-reads.ts';
import { phrase } from '../../history/phrase.ts';
import { NEVER } from '../intervals.ts';
import { CAS, INITIAL, READ, type RegisterOperations, writerOf } from './encode.ts';

/** Two values of a register, by their ids: `newer` replaced `older`, which was then seen again. */
export interface Returned {
  readonly older: number;
  readonly newer: number;
}

/**
 * Reports an acknowledged write as lost, rather than only stale. Its value must never be observed again, and
 * either a later compare-and-set replaced the older value, or every read after healing returns an older
 * value. Returns undefined if the write may have reappeared or been legitimately overwritten.
 */
export function lostWrite(
  history: History,
  ops: RegisterOperations,
  values: readonly unknown[],
  { older, newer }: Returned,
): Anomaly | undefined {
  const { kind, value, call, ret } = ops;
  const [before, lost] = [writerOf(ops, older), writerOf(ops, newer)];
  if (lost < 0 || ret[lost] === NEVER) return undefined;
  const replaces = kind[lost] === CAS && value[lost] === older;
  if (!replaces && before >= 0 && ret[before]! > call[lost]!) return undefined;
  const witness = builtOnOlder(ops, older, lost) ?? healedWithout(history, ops, lost);
  if (witness === undefined) return undefined;
  if (kind.some((_, i) => value[i] === newer && i !== lost && ret[i] !== NEVER && ret[i]! > call[witness]!))
    return undefined;
  const describe = (op: number) => describeOp(history, call[op]!);
  const old = formatValue(values[value[witness]!]);
  const found =
    kind[witness] === CAS
      ? `succeeded on the older value ${old}`
      : `returned the older value ${old}, and no read after the last fault returned a newer one`;
  const first =
    replaces || before < 0
      ? phrase`${describe(lost)} was acknowledged`
      : phrase`${describe(lost)} overwrote ${describe(before)} and was acknowledged`;
  const proof = [...(before < 0 ? [] : [before]), lost, witness].map(
    (op) => (ret[op] === NEVER ? call : ret)[op]!,
  );
  return {
    kind: 'lost',
    ...counterexample(
      'lost',
      phrase`${first}. But ${describe(witness)}, which began later, ${found}.
      No later operation saw ${formatValue(values[newer])}.`,
    ),
    ops: proof,
    ...(ops.key === undefined ? {} : { key: ops.key }),
  };
}

/** A compare-and-set that replaced the older value after the newer one was acknowledged. */
function builtOnOlder({ kind, value, call, ret }: RegisterOperations, older: number, lost: number) {
  const at = kind.findIndex(
    (k, i) => k === CAS && value[i] === older && i !== lost && ret[i] !== NEVER && call[i]! > ret[lost]!,
  );
  return at < 0 ? undefined : at;
}

/** Returns the first read after the last heal, if all such reads return values written before `lost` began. */
function healedWithout(history: History, ops: RegisterOperations, lost: number): number | undefined {
  const { kind, value, call, ret } = ops;
  const { index, faulty } = healingOf(history);
  if (index < 0 || faulty) return undefined;
  const from = Math.max(index, ret[lost]!);
  let first: number | undefined;
  for (let i = 0; i < kind.length; i++) {
    if (kind[i] !== READ || ret[i] === NEVER || call[i]! < from) continue;
    const writer = value[i] === INITIAL ? -1 : writerOf(ops, value[i]!);
    if (writer >= 0 && ret[writer]! > call[lost]!) return undefined;
    first ??= i;
  }
  return first;
}
