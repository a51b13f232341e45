import { HistoryBuilder } from '../../histories/builder.ts';
import { History } from '../../histories/history.ts';
import { INVOKE, type Key, NEMESIS } from '../../histories/op.ts';
import { plainValue } from '../../histories/plain-value.ts';
import type { Checker } from '../checker.ts';
import { type Operation, operationAt } from '../history/operations.ts';

/** An operation as the checker sees it. Omitted fields keep their original values. */
export interface MappedOperation {
  readonly f: string;
  readonly key?: Key;
  readonly argument?: unknown;
  readonly result?: unknown;
  readonly outcome?: Operation['outcome'];
}

/**
 * Maps each of your operations, by function name, to the operation that the checker sees. Return undefined to
 * omit it.
 */
export type Mapping<A = unknown, R = unknown> = Readonly<
  Record<string, (operation: Operation<A, R>) => MappedOperation | undefined>
>;

/**
 * Adapts a checker to operations with other names, for example to check seat reservations as a lock or a cart
 * as a set. Operations without an entry in `mapping` are omitted. Verdicts refer to the events of the
 * original history.
 */
export function mapped<A, R>(checker: Checker, mapping: Mapping<A, R>): Checker {
  return {
    name: checker.name,
    about: `${checker.about}; of ${Object.keys(mapping).join(', ')}`,
    covers: Object.keys(mapping),
    selectsValues: true,
    check(history, options) {
      const verdict = checker.check(translated(history, mapping), options);
      const missing = Object.keys(mapping).filter((f) => history.fCode(f) < 0);
      return { ...verdict, vacuous: [...verdict.vacuous, ...missing.map((f) => `no ${f} was recorded`)] };
    },
  };
}

function translated<A, R>(history: History, mapping: Mapping<A, R>): History {
  const builder = new HistoryBuilder();
  const origin: number[] = [];
  /** Mapped operations by the index of their completion event. */
  const ends = new Map<number, MappedOperation>();
  const add = (i: number, changed: object) => {
    builder.append({ ...history.op(i), ...changed });
    origin.push(history.origin(i));
  };
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS) add(i, {});
    else if (history.type[i] === INVOKE) {
      const operation = operationAt(history, i) as Operation<A, R>;
      const target = Object.hasOwn(mapping, operation.f) ? mapping[operation.f]!(operation) : undefined;
      if (target === undefined) continue;
      add(i, {
        ...named(target),
        value: 'argument' in target ? plainValue(target.argument) : operation.argument,
      });
      ends.set(history.pair[i]!, target);
    } else {
      const target = ends.get(i);
      if (target === undefined) continue;
      const type = target.outcome === undefined ? {} : { type: target.outcome };
      add(i, { ...named(target), ...type, ...('result' in target && { value: plainValue(target.result) }) });
    }
  }
  return new History({ ...builder.build().columns, origin: Int32Array.from(origin) });
}

function named({ f, key }: MappedOperation): object {
  return key === undefined ? { f } : { f, key };
}
