import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';

/** A summary of a history from which its workload is inferred: the functions that clients called, and sample values. */
export interface Vocabulary {
  readonly functions: ReadonlySet<string>;
  /** The kinds of micro-operations of transactions: `append`, `r`, `send` ... */
  readonly micros: ReadonlySet<string>;
  /** Each function's first argument that is neither null nor an empty list. */
  readonly arguments: ReadonlyMap<string, unknown>;
  /** Each function's first result of its most common type, so that one malformed result does not decide. Null and empty lists do not count. */
  readonly answers: ReadonlyMap<string, unknown>;
}

export function vocabularyOf(history: History): Vocabulary {
  const functions = new Set<string>();
  const micros = new Set<string>();
  const firstArguments = new Map<string, unknown>();
  const samples: Map<string, { readonly f: string; readonly value: unknown; count: number }>[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS) continue;
    if (history.type[i] === INFO && history.pair[i]! < 0) continue;
    const f = history.fName(i);
    functions.add(f);
    const value = history.value(i);
    const isEmpty = value === null || (Array.isArray(value) && value.length === 0);
    if (!isEmpty && history.type[i] === INVOKE && !firstArguments.has(f)) firstArguments.set(f, value);
    if (!isEmpty && history.type[i] === OK) {
      const type = Array.isArray(value) ? 'array' : typeof value;
      const ofFunction = (samples[history.f[i]!] ??= new Map());
      if (ofFunction.has(type)) ofFunction.get(type)!.count++;
      else ofFunction.set(type, { f, value, count: 1 });
    }
    for (const micro of Array.isArray(value) ? value : [])
      if (Array.isArray(micro) && typeof micro[0] === 'string') micros.add(micro[0]);
  }
  const commonest = samples.flatMap((byType) => [...byType.values()].sort((a, b) => b.count - a.count)[0]!);
  const answers = new Map(commonest.map(({ f, value }) => [f, value]));
  return { functions, micros, arguments: firstArguments, answers };
}

/** Creates a predicate that holds if the history has functions, and all of them are in `names`. */
export const only =
  (...names: string[]) =>
  ({ functions }: Vocabulary): boolean =>
    functions.size > 0 && [...functions].every((f) => names.includes(f));

export function isPair(value: unknown): boolean {
  return Array.isArray(value) && value.length === 2;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether a value is an object with all these fields. */
export function hasFields(value: unknown, ...names: readonly string[]): boolean {
  return isObject(value) && names.every((name) => name in value);
}

/** Whether `add` changes a counter rather than a set: most reads return a number. */
export function isCounterHistory(history: History): boolean {
  return history.fCode('add') >= 0 && typeof vocabularyOf(history).answers.get('read') === 'number';
}
