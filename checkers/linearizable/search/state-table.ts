import { identity } from '../../history/identity.ts';
import type { AnyModel, ModelOperation } from '../model.ts';
import { stepOf } from '../step.ts';
import { type Automaton, IMPOSSIBLE } from './problem.ts';
import { roughSize } from './size.ts';

const UNKNOWN = -2;
/** With up to this many operation classes, a state's transitions are stored in an array rather than a map. */
const MAX_ROW = 1024;
/** Estimated overhead of one state in the tables. */
const STATE_BYTES = 200;

/** Interns a model's states and memoizes its transitions. */
export class StateTable implements Automaton {
  readonly initial: number;
  readonly states: unknown[] = [];
  bytes = 0;
  readonly rulesOut: ((operation: number, state: number) => boolean) | undefined;
  readonly towards: Automaton['towards'];
  private readonly model: AnyModel;
  private readonly operations: readonly ModelOperation[];
  private readonly byHash = new Map<unknown, number[]>();
  private readonly rows: (Int32Array | Map<number, number>)[] = [];

  /** `operations` has one operation of each class. */
  constructor(model: AnyModel, operations: readonly ModelOperation[]) {
    this.model = model;
    this.operations = operations;
    const { rulesOut, towards } = model;
    this.rulesOut = rulesOut && ((operation, state) => rulesOut(this.states[state], operations[operation]!));
    this.towards =
      towards &&
      ((observer, state) => {
        const selects = towards(this.states[state], operations[observer]!);
        return (operation) => selects(operations[operation]!);
      });
    this.initial = this.id(model.init());
  }

  get size(): number {
    return this.states.length;
  }

  step(operation: number, state: number): number {
    const row = this.rows[state]!;
    const cached = row instanceof Int32Array ? row[operation]! : (row.get(operation) ?? UNKNOWN);
    if (cached !== UNKNOWN) return cached;
    const after = stepOf(this.model, this.states[state], this.operations[operation]!);
    const id = after === undefined ? IMPOSSIBLE : this.id(after);
    if (row instanceof Int32Array) row[operation] = id;
    else row.set(operation, id);
    return id;
  }

  private id(state: unknown): number {
    const hash = this.model.hash === undefined ? identity(state) : this.model.hash(state);
    const bucket = this.byHash.get(hash);
    const cached = bucket?.find((id) => this.model.equal(this.states[id], state));
    if (cached !== undefined) return cached;
    const id = this.states.length;
    this.states.push(state);
    const classes = this.operations.length;
    this.rows.push(classes <= MAX_ROW ? new Int32Array(classes).fill(UNKNOWN) : new Map());
    this.bytes += roughSize(state) + (classes <= MAX_ROW ? classes * 4 : 0) + STATE_BYTES;
    if (bucket === undefined) this.byHash.set(hash, [id]);
    else bucket.push(id);
    return id;
  }
}
