import type { Budget } from '../../checker.ts';
import { ConfigurationSet } from './configurations.ts';
import { ABSORBABLE, BOUNDARY, INSTANT, type Layout, layoutOf, OBSERVER, OPTIONAL, STATE } from './layout.ts';
import { Lookahead } from './lookahead.ts';
import { OpenOperations } from './open-operations.ts';
import { IMPOSSIBLE, LATE, OVERWRITE, type SearchProblem } from './problem.ts';

export interface SearchOutcome {
  /** `steps` and `bytes` mean that the search is undecided, because that budget ran out. */
  readonly verdict: 'linearizable' | 'not-linearizable' | 'steps' | 'bytes';
  readonly steps: number;
  /**
   * Number of events (invocations and completions) that some configuration got past, and the total number.
   * Both are 0 if the operations are linearizable.
   */
  readonly reached: number;
  readonly events: number;
  /** If not linearizable, the operation at whose completion no configuration was left. */
  readonly stuck: number;
  /** The states that were possible just before `stuck` completed. */
  readonly states: readonly number[];
}

/** Cost, in steps, of creating a state of the model. */
const STEPS_PER_STATE = 16;

/** Comparisons of configurations that cost as much as one step. */
const COMPARISONS_PER_STEP = 16;

/** Maximum number of configuration sets pooled for reuse. */
const MAX_POOLED = 16;

/** The configurations that are possible before event `position`. Rows before `done` have been expanded. */
interface Layer {
  readonly position: number;
  readonly set: ConfigurationSet;
  done: number;
}

/**
 * Decides linearizability by just-in-time linearization (Lowe 2017, "Testing for linearizability"). It scans the
 * events in order, keeps the set of possible configurations (a layer), and linearizes an operation only when a
 * completion requires it.
 *
 * Example: write(1) and write(2) are open when a read of 1 completes. That forces write(1) to be linearized, either
 * alone or after write(2). A configuration in which the read cannot be linearized is dropped, and the history is not
 * linearizable if none is left.
 *
 * These reductions keep layers small:
 * - An observer is linearized as soon as the state allows it, because it changes nothing.
 * - Among equivalent open operations, the first to complete is chosen, and optional operations come last.
 * - A write that need not be observed is absorbed by the first concurrent overwrite.
 * - If updates commute (`Model.towards`), an update is linearized before its completion only if an observer needs it.
 * - Dominated configurations are dropped (see `ConfigurationSet`).
 *
 * Memory grows with the size of a layer, not with the length of the history. Layers larger than `width` are split into
 * slices, and each slice is explored to the end before the next. With a width of 1 the search is depth-first, and uses
 * optional operations only as a last resort.
 */
export class Search {
  private readonly problem: SearchProblem;
  private readonly layout: Layout;
  private readonly open: OpenOperations;
  private readonly budget: Budget;
  private readonly lookahead: Lookahead | undefined;
  /** Stack of layers that have unexpanded configurations. */
  private readonly layers: Layer[] = [];
  /** Layers that the search may revisit, by position, so that no configuration is expanded twice. */
  private readonly remembered = new Map<number, Layer>();
  private rememberedBytes = 0;
  private full = false;
  /** No layer before this position is remembered. */
  private floor = 0;
  /** Configurations of the current layer in which the completing operation is not linearized yet. */
  private readonly waiting: ConfigurationSet;
  private target: ConfigurationSet;
  private readonly pool: ConfigurationSet[] = [];
  private readonly config: Int32Array;
  /** For each state, the open observers that it satisfies. Valid until an observer is invoked or completes. */
  private readonly satisfiedByState = new Map<number, Int32Array>();
  private readonly width: number;
  private steps = 0;
  private reached = 0;
  private stuck = -1;
  private lastStates = new Set<number>();
  /** Number of states already charged to `steps`. */
  private states: number;

  constructor(problem: SearchProblem, budget: Budget, width: number) {
    this.problem = problem;
    this.width = width;
    this.layout = layoutOf(problem);
    this.open = new OpenOperations(problem, this.layout);
    this.budget = budget;
    this.lookahead = problem.automaton.rulesOut && new Lookahead(problem, this.layout, this.open);
    this.states = problem.automaton.size;
    this.waiting = new ConfigurationSet(this.layout);
    this.target = new ConfigurationSet(this.layout);
    this.config = new Int32Array(this.layout.stride);
    this.config[STATE] = problem.automaton.initial;
    const first = new ConfigurationSet(this.layout);
    first.add(this.config);
    this.layers.push({ position: 0, set: first, done: 0 });
  }

  run(): SearchOutcome {
    let verdict: SearchOutcome['verdict'] | undefined;
    while (verdict === undefined) verdict = this.advance();
    const { steps, stuck, lastStates } = this;
    // Counting events takes as long as a quick search, so skip it when there is nothing to explain.
    const isDone = verdict === 'linearizable';
    const reached = isDone ? 0 : this.eventsBefore(this.reached);
    const events = isDone ? 0 : this.eventsBefore(this.layout.events.length);
    const states = [...lastStates].sort((a, b) => a - b);
    return { verdict, steps: Math.ceil(steps), reached, events, stuck, states };
  }

  /** Counts the history events before `position`. Several search events may map to one history event. */
  private eventsBefore(position: number): number {
    const { call, ret } = this.problem;
    const times = this.layout.events.subarray(0, position);
    return new Set(Array.from(times, (event) => (event >= 0 ? call[event]! : ret[~event]!))).size;
  }

  /** Expands a slice of the deepest layer through the next completion. */
  private advance(): SearchOutcome['verdict'] | undefined {
    const layer = this.layers.at(-1);
    if (layer === undefined) return 'not-linearizable';
    const completion = this.nextCompletion(layer.position);
    if (completion === this.layout.events.length) return 'linearizable';
    const op = ~this.layout.events[completion]!;
    this.open.moveTo(completion);
    this.satisfiedByState.clear();
    this.lookahead?.prepare(this.problem.ret[op]!);
    const next = this.remembered.get(completion + 1) ?? this.freshLayer(completion + 1);
    const bytes = next.set.bytes;
    this.target = next.set;
    this.expand(layer, op);
    if (layer.done === layer.set.rows) this.popLayer(layer);
    if (this.remembered.has(next.position)) this.rememberedBytes += next.set.bytes - bytes;
    else if (this.layers.length > 0) this.remember(next);
    if (next.done < next.set.rows) this.layers.push(next);
    this.recordProgress(op, completion, next);
    if (this.steps > this.budget.steps) return 'steps';
    return this.isFull() ? 'bytes' : undefined;
  }

  /** Records the furthest position reached and, if the search is stuck there, the states that were possible. */
  private recordProgress(op: number, completion: number, next: Layer): void {
    if (next.set.size > 0) this.reached = Math.max(this.reached, completion + 1);
    if (completion < this.reached) return;
    if (this.stuck !== op) this.lastStates.clear();
    this.stuck = op;
    for (const state of this.waiting.states()) this.lastStates.add(state);
  }

  /** Charges the budget for new states and for comparisons between configurations. */
  private charge(): void {
    const { waiting, target } = this;
    const { size } = this.problem.automaton;
    this.steps += (size - this.states) * STEPS_PER_STATE;
    this.steps += (waiting.compared + target.compared) / COMPARISONS_PER_STEP;
    this.states = size;
    waiting.compared = 0;
    target.compared = 0;
  }

  private nextCompletion(position: number): number {
    const { events } = this.layout;
    let at = position;
    while (at < events.length && events[at]! >= 0) at++;
    return at;
  }

  private freshLayer(position: number): Layer {
    const set = this.pool.pop() ?? new ConfigurationSet(this.layout);
    set.clear();
    return { position, set, done: 0 };
  }

  /**
   * Pops the deepest layer. If no earlier layer remains, frees the layers that the search can no longer
   * revisit.
   */
  private popLayer(layer: Layer): void {
    this.layers.pop();
    if (this.layers.length > 0) return;
    if (!this.remembered.has(layer.position)) this.release(layer.set);
    for (; this.floor <= layer.position; this.floor++) this.forget(this.floor);
  }

  private remember(layer: Layer): void {
    this.remembered.set(layer.position, layer);
    this.rememberedBytes += layer.set.bytes;
  }

  private forget(position: number): void {
    const layer = this.remembered.get(position);
    if (layer === undefined) return;
    this.remembered.delete(position);
    this.rememberedBytes -= layer.set.bytes;
    this.release(layer.set);
  }

  private release(set: ConfigurationSet): void {
    if (this.pool.length < MAX_POOLED) this.pool.push(set);
  }

  /** Whether the memory budget is exceeded even after caches are dropped. */
  private isFull(): boolean {
    if (this.full || this.bytes() <= this.budget.bytes) return this.full;
    for (const [position, { set, done }] of this.remembered) if (done === set.rows) this.forget(position);
    this.pool.length = 0;
    // The flag is sticky: configurations were dropped when memory ran out, so the search cannot continue.
    this.full ||= this.bytes() > this.budget.bytes;
    return this.full;
  }

  private bytes(): number {
    return this.waiting.bytes + this.target.bytes + this.problem.automaton.bytes + this.rememberedBytes;
  }

  /** Fills `target` with the configurations that a slice of the layer can reach by the completion of `op`. */
  private expand(layer: Layer, op: number): void {
    const { waiting, config } = this;
    const { stride } = this.layout;
    const end = Math.min(layer.done + this.width, layer.set.rows);
    waiting.clear();
    for (; layer.done < end; layer.done++) {
      if (!layer.set.isAlive(layer.done)) continue;
      copyRow(layer.set.words, layer.done * stride, config);
      this.observe();
      this.route(op);
    }
    for (let row = 0; row < waiting.rows; row++) {
      if (waiting.isAlive(row) && this.problem.automaton.towards) this.branchLazily(op, row);
      else if (waiting.isAlive(row)) this.branch(op, row);
      this.charge();
      if (this.steps > this.budget.steps || ((row & 1023) === 1023 && this.isFull())) return;
    }
  }

  /**
   * Applies an `INSTANT` operation to the current configuration. Also keeps the old configuration waiting if an
   * observer may need its state.
   */
  private applyInstant(op: number): void {
    const { config, target, waiting } = this;
    const { kind, effect, automaton } = this.problem;
    const before = config[STATE]!;
    const after = automaton.step(kind[op]!, before);
    if (after !== before && effect[kind[op]!] === LATE && this.hasUnsatisfiedObserver()) waiting.add(config);
    config[STATE] = after;
    target.add(config);
  }

  /** Whether the current configuration has an unsatisfied open observer. */
  private hasUnsatisfiedObserver(): boolean {
    const { word, bit } = this.layout;
    return this.open.observers.some((op) => (this.config[word[op]!]! & bit[op]!) === 0);
  }

  /** Moves the current configuration to the next layer if `op` is linearized in it, and otherwise to `waiting`. */
  private route(op: number): void {
    const { word, bit, role } = this.layout;
    if (role[op] === INSTANT) {
      this.applyInstant(op);
      return;
    }
    const done = (this.config[word[op]!]! & bit[op]!) !== 0;
    const dispensable = role[op] === OPTIONAL || (role[op] === ABSORBABLE && op < this.config[BOUNDARY]!);
    // This is the last chance to observe a dispensable operation, so the configuration goes to both sets.
    if (this.lookahead?.isHopeless(this.config)) return;
    if (!done) this.waiting.add(this.config);
    if (done || dispensable) this.carryOver(op);
  }

  /** Adds the current configuration to the next layer, and frees the bit of `op`. */
  private carryOver(op: number): void {
    const { config, layout } = this;
    config[layout.word[op]!]! &= ~layout.bit[op]!;
    // Normalize the boundary: all values between two open overwrites are equivalent.
    const { absorbables } = this.open;
    let last = absorbables.length - 1;
    while (last >= 0 && (absorbables[last]! >= config[BOUNDARY]! || absorbables[last] === op)) last--;
    config[BOUNDARY] = last < 0 ? 0 : absorbables[last]! + 1;
    this.target.add(config);
  }

  /** Extends a waiting configuration with each operation that can be linearized next. */
  private branch(op: number, row: number): void {
    const { word, bit, role, stride } = this.layout;
    const { waiting, config } = this;
    const { effect, automaton } = this.problem;
    const base = row * stride;
    const before = waiting.words[base + STATE]!;
    for (const [kind, list] of this.open.mutators) {
      this.steps++;
      const after = automaton.step(kind, before);
      if (after === IMPOSSIBLE) continue;
      const p = list.find((candidate) => (waiting.words[base + word[candidate]!]! & bit[candidate]!) === 0);
      if (p === undefined) continue;
      if (role[p] === OPTIONAL && after === before && effect[kind] !== OVERWRITE) continue;
      copyRow(waiting.words, base, config);
      this.apply(p, after);
      this.route(op);
      if (!waiting.isAlive(row)) return;
    }
  }

  /** Like `branch`, for commuting updates: linearizes `op` itself, or a set of updates that satisfies an open observer. */
  private branchLazily(op: number, row: number): void {
    const { word, bit, role, stride } = this.layout;
    const { kind, automaton } = this.problem;
    const start = this.waiting.words.slice(row * stride, (row + 1) * stride);
    if (role[op] !== OBSERVER) {
      this.config.set(start);
      this.apply(op, automaton.step(kind[op]!, start[STATE]!));
      this.route(op);
    }
    for (const observer of this.open.observers) {
      const isSatisfied = (config: Int32Array) => (config[word[observer]!]! & bit[observer]!) !== 0;
      // Each entry also has the classes of updates that it may still use, so that no set is tried in two orders.
      const stack = isSatisfied(start) ? [] : [[start, new Set(this.open.mutators.keys())] as const];
      while (stack.length > 0 && this.steps <= this.budget.steps && !this.isFull()) {
        const [config, classes] = stack.pop()!;
        this.steps += classes.size / COMPARISONS_PER_STEP;
        for (const next of [...classes].filter(automaton.towards!(kind[observer]!, config[STATE]!))) {
          const p = this.open.mutators.get(next)!.find((one) => (config[word[one]!]! & bit[one]!) === 0);
          if (p === undefined) continue;
          this.steps++;
          this.config.set(config);
          this.apply(p, automaton.step(next, config[STATE]!));
          if (isSatisfied(this.config)) this.route(op);
          else stack.push([this.config.slice(), new Set(classes)]);
          classes.delete(next);
        }
        this.charge();
      }
    }
  }

  private apply(op: number, state: number): void {
    const { config, layout } = this;
    config[STATE] = state;
    config[layout.word[op]!]! |= layout.bit[op]!;
    if (this.problem.effect[this.problem.kind[op]!] === OVERWRITE) config[BOUNDARY] = this.open.invoked;
    this.observe();
  }

  /** Marks the open observers that the current configuration's state satisfies. */
  private observe(): void {
    const { observers, used } = this.layout;
    if (observers === used) return;
    const { config } = this;
    const state = config[STATE]!;
    let satisfied = this.satisfiedByState.get(state);
    if (satisfied === undefined) {
      satisfied = this.satisfiedObservers(state);
      this.satisfiedByState.set(state, satisfied);
    }
    for (let w = observers; w < used; w++) config[w]! |= satisfied[w - observers]!;
  }

  private satisfiedObservers(state: number): Int32Array {
    const { observers, used, word, bit } = this.layout;
    const { kind, automaton } = this.problem;
    const satisfied = new Int32Array(used - observers);
    for (const op of this.open.observers) {
      if (automaton.step(kind[op]!, state) !== IMPOSSIBLE) satisfied[word[op]! - observers]! |= bit[op]!;
    }
    return satisfied;
  }
}

function copyRow(words: Int32Array, base: number, into: Int32Array): void {
  for (let w = 0; w < into.length; w++) into[w] = words[base + w]!;
}
