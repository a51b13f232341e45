import type { History } from '../../../histories/history.ts';
import { formatValue } from '../../history/describe.ts';
import { int32Column, uint8Column } from '../columns.ts';
import { NEVER } from '../intervals.ts';
import { explainSearch } from '../search/explain.ts';
import { ANY, IMPOSSIBLE, NONE, OVERWRITE, type SearchProblem } from '../search/problem.ts';
import type { SearchTask } from '../search/schedule.ts';
import {
  CAS,
  FAILED_CAS,
  INITIAL,
  installs,
  READ,
  type RegisterOperations,
  type Registers,
  WRITE,
} from './encode.ts';
import { scarceValue } from './scarcity.ts';

/** Represents all values that no operation read or expected. */
const UNSEEN = -1;

/** Creates the search task for register `n`, which chains and zones could not decide. */
export function registerTask(history: History, registers: Registers, n: number): SearchTask {
  const { key } = registers.at(n);
  return {
    key,
    problems: () => [registerProblem(registers.at(n))],
    refute: () => scarceValue(registers.at(n), registers.values),
    explain(problem, outcome) {
      const ops = registers.at(n);
      const { values } = registers;
      const names = stateNames(ops);
      const unseen = unseenValues(ops, problem.ret[outcome.stuck]!).map((id) => formatValue(values[id]));
      const describe = (state: number) => {
        if (names[state] !== UNSEEN) return formatValue(values[names[state]!]);
        return unseen.length <= MAX_UNSEEN ? unseen.join(' or ') : 'a value that no read returned';
      };
      const sourceOf = (call: number) => sourceOfRead(ops, call);
      return explainSearch(history, key, problem, outcome, { describe, sourceOf });
    },
  };
}

/**
 * Encodes a register's operations as a search problem. All values that were never read or expected share one
 * state, so their writes are interchangeable. A pending write of such a value is omitted, unless a failed
 * compare-and-set may need it.
 */
export function registerProblem(ops: RegisterOperations): SearchProblem {
  const { kind, value, next, call, ret } = ops;
  const names = stateNames(ops);
  const states = new Map(names.map((id, state) => [id, state]));
  const stateOf = (id: number) => states.get(id) ?? states.get(UNSEEN)!;
  const hasFailedCas = kind.includes(FAILED_CAS);
  const classes = new Classes();
  const rows: number[] = [];
  const classOf: number[] = [];
  for (let i = 0; i < kind.length; i++) {
    const from = stateOf(value[i]!);
    const to = kind[i] === CAS ? stateOf(next[i]!) : from;
    if (!hasFailedCas && ret[i] === NEVER && names[to] === UNSEEN) continue;
    rows.push(i);
    classOf.push(classes.id(kind[i]!, from, to));
  }
  return {
    count: rows.length,
    call: int32Column(rows, (i) => call[i]!),
    ret: int32Column(rows, (i) => ret[i]!),
    kind: Int32Array.from(classOf),
    optional: uint8Column(rows, (i) => (ret[i] === NEVER ? 1 : 0)),
    effect: uint8Column(classes.kinds, (k) => (k === WRITE ? OVERWRITE : k === CAS ? ANY : NONE)),
    automaton: {
      initial: stateOf(INITIAL),
      size: names.length,
      bytes: 0,
      step: (operation, state) => classes.step(operation, state),
    },
  };
}

/** Maps each state to the id of an observed value. The last state is `UNSEEN`. */
function stateNames({ kind, value }: RegisterOperations): number[] {
  const seen = new Set<number>([INITIAL]);
  for (let i = 0; i < kind.length; i++) if (kind[i] !== WRITE) seen.add(value[i]!);
  return [...seen, UNSEEN];
}

/** Maximum number of unobserved values that a message lists. */
const MAX_UNSEEN = 3;

/** Ids of the values that were written before event `until` but never read or expected. */
function unseenValues(ops: RegisterOperations, until: number): number[] {
  const seen = new Set(stateNames(ops));
  const written = new Set<number>();
  for (let i = 0; i < ops.kind.length; i++) {
    const id = installs(ops, i);
    if (id >= 0 && ops.call[i]! < until && !seen.has(id)) written.add(id);
  }
  return [...written];
}

/** For the read invoked at `event`, returns the invocation of the write of its value, if there is exactly one. */
function sourceOfRead(ops: RegisterOperations, event: number): number | undefined {
  const { kind, value, call } = ops;
  const read = call.indexOf(event);
  if (kind[read] !== READ || value[read] === INITIAL) return undefined;
  const writers = call.filter((_, i) => installs(ops, i) === value[read]);
  return writers.length === 1 ? writers[0] : undefined;
}

/** Interns classes of equivalent operations, by kind, expected or written state, and resulting state. */
class Classes {
  readonly kinds: number[] = [];
  private readonly froms: number[] = [];
  private readonly tos: number[] = [];
  private readonly ids = new Map<string, number>();

  id(kind: number, from: number, to: number): number {
    const name = `${kind} ${from} ${to}`;
    let id = this.ids.get(name);
    if (id === undefined) {
      id = this.kinds.length;
      this.ids.set(name, id);
      this.kinds.push(kind);
      this.froms.push(from);
      this.tos.push(to);
    }
    return id;
  }

  step(operation: number, state: number): number {
    const from = this.froms[operation]!;
    switch (this.kinds[operation]) {
      case WRITE:
        return from;
      case READ:
      case CAS:
        return state === from ? this.tos[operation]! : IMPOSSIBLE;
      default:
        return state === from ? IMPOSSIBLE : state;
    }
  }
}
