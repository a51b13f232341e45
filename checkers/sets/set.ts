import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { type LagReporter, lagReporter } from './lagging-replicas.ts';
import { ADDS } from './set-elements.ts';

/**
 * Checks that every element added to a set is present at the end (Jepsen's `set`). Operations: `add` or
 * `broadcast` (value: the element; key: which set) and `read` (completion value: the array of all elements),
 * of which only the last that succeeded counts.
 *
 * *lost*: the read lacks an element whose add was acknowledged before it began. *unexpected*: the read
 * contains an element that was never added, or whose add failed or began later. Elements of indeterminate
 * adds may be present or absent.
 *
 * With `remove` operations, an element may be absent if its removal may have followed its add. It is
 * *resurrected* if it is present although a removal was acknowledged after every add and before the read.
 */
export function set(options?: never): Checker {
  requireNoOptions('set', options);
  return {
    name: 'set',
    about: 'the last read of a set holds every acknowledged element and no other',
    looksAt: [...ADDS, 'read'],
    covers: [...ADDS, 'remove', 'read'],
    check: checkSet,
  };
}

function checkSet(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { adds: 0, acknowledged: 0, ok: 0, recovered: 0 };
  const vacuous: string[] = [];
  let sets = 0;
  for (const [key, ops] of operationsByKey(history, [...ADDS, 'remove', 'read'])) {
    sets++;
    const adds = ops.filter((op) => ADDS.includes(op.f));
    counts.adds += adds.length;
    counts.acknowledged += adds.filter((op) => op.outcome === 'ok').length;
    const last = ops.findLast((op) => op.f === 'read' && op.outcome === 'ok');
    if (last === undefined) {
      vacuous.push(`no read${keySuffix(key)} ever succeeded`);
      continue;
    }
    const read = { history, findings, key, last, held: elementsOf(history, last) };
    const removals = groupBy(
      ops.filter((op) => op.f === 'remove' && op.outcome !== 'fail'),
      (op) => identity(op.argument),
    );
    const kept = adds.filter(
      (add) => !removals.get(identity(add.argument))?.some((removal) => removal.end > add.begin),
    );
    reportLost(read, kept, lagReporter(history, findings, key, ops));
    reportResurrected(read, adds, removals);
    const fate = reportUnexpected(read, adds);
    counts.ok += fate.ok;
    counts.recovered += fate.recovered;
  }
  if (sets === 0) vacuous.push('no client performed an add or a read');
  return findings.verdict('set', { compared: { count: counts.ok, unit: 'element' }, counts, vacuous });
}

/** The last read of a set, and the findings for its violations. */
interface LastRead {
  readonly history: History;
  readonly findings: Findings;
  readonly key: Key | undefined;
  readonly last: Operation;
  readonly held: ReadonlyMap<unknown, unknown>;
}

function elementsOf(history: History, read: Operation): Map<unknown, unknown> {
  const value = read.result ?? [];
  if (!Array.isArray(value)) throw malformed(history, read.event, 'an array of elements');
  return new Map(value.map((element: unknown) => [identity(element), element]));
}

function reportLost(
  { history, findings, key, last, held }: LastRead,
  adds: readonly Operation[],
  reportLag: LagReporter,
): void {
  for (const add of adds) {
    if (add.outcome !== 'ok' || add.end > last.begin || held.has(identity(add.argument))) continue;
    if (reportLag(add.argument, [add], last)) continue;
    const explain = () =>
      phrase`${describeOp(history, add.event)} was acknowledged, but the last read, ${describeOp(history, last.event)},
        does not contain ${formatValue(add.argument)}.`;
    findings.add('lost', [add.event, last.event], explain, key);
  }
}

function reportResurrected(
  { history, findings, key, last, held }: LastRead,
  adds: readonly Operation[],
  removals: ReadonlyMap<unknown, readonly Operation[]>,
): void {
  if (removals.size === 0) return;
  /** The latest completion among each element's adds. */
  const added = new Map<unknown, number>();
  for (const { argument, outcome, end } of adds)
    if (outcome !== 'fail') added.set(identity(argument), Math.max(end, added.get(identity(argument)) ?? 0));
  for (const [id, element] of held) {
    const lastAdded = added.get(id);
    const removal = removals
      .get(id)
      ?.find(({ begin, end }) => begin > (lastAdded ?? Infinity) && end < last.begin);
    if (removal === undefined) continue;
    const explain = () =>
      phrase`${describeOp(history, removal.event)} was acknowledged after every add of ${formatValue(element)},
        but the last read, ${describeOp(history, last.event)}, still contains it.`;
    findings.add('resurrected', [removal.event, last.event], explain, key);
  }
}

function reportUnexpected(
  { history, findings, key, last, held }: LastRead,
  adds: readonly Operation[],
): { ok: number; recovered: number } {
  const best = new Map<unknown, Operation>();
  const rank = (add: Operation): number =>
    add.begin > last.end ? 0 : { fail: 0, info: 1, ok: 2 }[add.outcome];
  for (const add of adds) {
    const id = identity(add.argument);
    const before = best.get(id);
    if (before === undefined || rank(add) > rank(before)) best.set(id, add);
  }
  const fate = { ok: 0, recovered: 0 };
  for (const [id, element] of held) {
    const add = best.get(id);
    if (add !== undefined && rank(add) > 0) {
      fate[add.outcome === 'ok' ? 'ok' : 'recovered']++;
      continue;
    }
    const explain = () => {
      const observation = phrase`The last read, ${describeOp(history, last.event)}, contains ${formatValue(element)}, `;
      if (add === undefined) return phrase`${observation}which no client added.`;
      return phrase`${observation}but ${describeOp(history, add.event)} ${add.outcome === 'fail' ? 'definitely failed' : 'began only after that'}.`;
    };
    findings.add('unexpected', add === undefined ? [last.event] : [add.event, last.event], explain, key);
  }
  return fate;
}
