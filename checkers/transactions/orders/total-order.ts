import { firstIndex } from '../../../src/core/binary-search.ts';
import { AcyclicGraph } from '../../structures/acyclic-graph.ts';
import type { Steps } from '../graph/steps.ts';
import { Choices, GIVEN } from './choices.ts';
import type { OpenKey, OrderProblem } from './problem.ts';
import type { Level } from './state.ts';
import type { Mode } from './witness.ts';

/** Pairs of writers of one key, by their numbers in a problem. */
export type VersionPairs = readonly (readonly [older: number, newer: number])[];

/**
 * Decides whether the transactions have a valid total order. In `serial` mode, each takes effect at one
 * instant. In `snapshot` mode, each reads at one instant and writes at a later one, with no other write to
 * its written keys in between. Returns true, a subset of the transactions that has no valid order, or
 * `undecided` if the steps ran out.
 *
 * Constraints are generated lazily: the order of two versions becomes a choice for the solver only when a
 * candidate order violates it, so most pairs never do. `newer` lists the pairs whose version order is known.
 * They are added up front, because no read may reveal a violation of them.
 */
export function totalOrder(
  problem: OrderProblem,
  newer: VersionPairs,
  level: Level,
  mode: Mode,
  steps: Steps,
): true | readonly number[] | 'undecided' {
  return new TotalOrder(problem, newer, level, mode, steps).run();
}

class TotalOrder {
  private readonly problem: OrderProblem;
  private readonly newer: VersionPairs;
  private readonly level: Level;
  /** Transaction `t` reads at node `t` and writes at node `t + writes`. */
  private readonly writes: number;
  private readonly graph: AcyclicGraph;
  private readonly choices: Choices;
  private readonly steps: Steps;
  /** For each key, the pairs of writers that already have a choice. */
  private readonly chosen: readonly Set<number>[];

  constructor(problem: OrderProblem, newer: VersionPairs, level: Level, mode: Mode, steps: Steps) {
    const size = problem.nodes.length;
    this.problem = problem;
    this.newer = newer;
    this.level = level;
    this.steps = steps;
    this.writes = mode === 'snapshot' ? size : 0;
    this.graph = new AcyclicGraph(this.inTime());
    this.choices = new Choices(this.graph, steps);
    this.chosen = problem.keys.map(() => new Set());
  }

  run(): true | readonly number[] | 'undecided' {
    const cycle = this.connect();
    if (cycle !== undefined) return this.transactions(cycle);
    for (;;) {
      const possible = this.choices.makeAll();
      if (possible === 'undecided') return possible;
      if (!possible) return this.transactions(this.choices.core());
      if (!this.findMistakes()) return true;
    }
  }

  /** Maps nodes to their transactions, ignoring the auxiliary nodes for moments and first writes. */
  private transactions(nodes: Iterable<number>): number[] {
    const size = this.problem.nodes.length;
    const found = new Set<number>();
    for (const node of nodes) if (node < size + this.writes) found.add(node % size);
    return [...found].sort((a, b) => a - b);
  }

  /** Sorts all nodes by time in the history, which is the best initial guess for the order. */
  private inTime(): Int32Array {
    const { nodes, txns, keys } = this.problem;
    const { writes } = this;
    const size = nodes.length;
    const time = new Float64Array(size * 2 + writes + keys.length);
    for (let t = 0; t < size; t++) {
      const begin = txns.invoke[nodes[t]!]!;
      const end = txns.complete[nodes[t]!]!;
      time[t] = writes > 0 || end < 0 ? begin : end;
      if (writes > 0) time[t + writes] = end < 0 ? begin : end;
      time[this.moment(t)] = begin - 0.5;
    }
    // A key's first-write node comes just before its earliest writer.
    for (const [key, { writers }] of keys.entries())
      time[this.firstWrite(key)] =
        writers.reduce((first, w) => Math.min(first, time[w + writes]!), Infinity) - 0.25;
    return Int32Array.from(time.keys()).sort((a, b) => time[a]! - time[b]! || a - b);
  }

  /** The node for the moment at which transaction `t` began. */
  private moment(t: number): number {
    return this.problem.nodes.length + this.writes + t;
  }

  /** The node before all writes of a key. */
  private firstWrite(key: number): number {
    return this.problem.nodes.length * 2 + this.writes + key;
  }

  /** Adds the edges that hold in every order. Returns the nodes of a cycle among them, if any. */
  private connect(): readonly number[] | undefined {
    const { graph } = this;
    for (const [from, to] of this.given()) {
      const cycle = graph.add(from, to, GIVEN);
      if (cycle !== undefined) return [from, to, ...cycle.map((edge) => graph.from[edge]!)];
    }
    this.steps.spend(graph.work + graph.from.length);
    return undefined;
  }

  private *given(): Iterable<readonly [from: number, to: number]> {
    const { problem, writes } = this;
    const size = problem.nodes.length;
    if (writes > 0) for (let t = 0; t < size; t++) yield [t, t + writes];
    if (this.level.session) yield* this.sessions();
    if (this.level.realtime) yield* this.realTime();
    for (const { from, to } of problem.readsFrom) yield [from + writes, to];
    for (const [older, newer] of this.newer) yield [older + writes, newer];
    for (const [key, { writers, initialReaders }] of problem.keys.entries()) {
      if (initialReaders.length === 0) continue;
      const first = this.firstWrite(key);
      const writing = new Set(writers);
      for (const w of writers) yield [first, w + writes];
      for (const { txn } of initialReaders) {
        if (!writing.has(txn)) yield [txn, first];
        else for (const w of writers) if (w !== txn) yield [txn, w + writes];
      }
    }
  }

  private *sessions(): Iterable<readonly [from: number, to: number]> {
    const { nodes, sessions } = this.problem;
    const last = new Map<number, number>();
    for (let t = 0; t < nodes.length; t++) {
      const session = sessions.chain[nodes[t]!]!;
      const before = last.get(session);
      if (before !== undefined) yield [before + this.writes, t];
      last.set(session, t);
    }
  }

  private *realTime(): Iterable<readonly [from: number, to: number]> {
    const { nodes, inRealTime } = this.problem;
    for (let t = 0; t < nodes.length; t++) {
      yield [this.moment(t), t];
      if (t > 0) yield [this.moment(t - 1), this.moment(t)];
      // Finds the first transaction that began after `t` had ended: all later ones did so, too.
      const next = firstIndex(t + 1, nodes.length, (later) => inRealTime(t, later));
      if (next < nodes.length) yield [t + this.writes, this.moment(next)];
    }
  }

  /** Adds a choice for each pair of versions that the current order violates. Returns false if there is none. */
  private findMistakes(): boolean {
    const { place } = this.graph;
    const { writes } = this;
    let found = false;
    const mistakes: [key: number, a: number, b: number][] = [];
    for (const [key, open] of this.problem.keys.entries()) {
      const { writers, readers } = open;
      const order = writers
        .map((_, w) => w)
        .sort((a, b) => place[writers[a]! + writes]! - place[writers[b]! + writes]!);
      this.steps.spend(writers.length);
      for (const [i, a] of order.entries()) {
        const last = readers[a]!.reduce((most, { txn }) => Math.max(most, place[txn]!), -1);
        for (let j = i + 1; j < order.length; j++) {
          const b = order[j]!;
          const overlap = writes > 0 && place[writers[b]!]! < place[writers[a]! + writes]!;
          const between = place[writers[b]! + writes]! < last;
          if (!overlap && !between) break;
          mistakes.push([key, a, b]);
        }
      }
    }
    for (const [key, a, b] of mistakes) found = this.choose(key, Math.min(a, b), Math.max(a, b)) || found;
    return found;
  }

  /** Adds a choice for the order of two versions. Returns false if it already exists. */
  private choose(key: number, a: number, b: number): boolean {
    const open = this.problem.keys[key]!;
    const pair = a * open.writers.length + b;
    if (this.chosen[key]!.has(pair)) return false;
    this.chosen[key]!.add(pair);
    const [first, second] = [open.writers[a]!, open.writers[b]!];
    const known = this.problem.isKnown(open, a, b) || this.problem.isKnown(open, b, a);
    const forwards = known ? this.problem.isKnown(open, a, b) : this.ended(first) < this.ended(second);
    this.choices.add(
      this.edges(open, a, b),
      this.edges(open, b, a),
      [first, second],
      forwards ? 0 : 1,
      known,
    );
    return true;
  }

  private ended(t: number): number {
    const { nodes, txns } = this.problem;
    const end = txns.complete[nodes[t]!]!;
    return end < 0 ? txns.invoke[nodes[t]!]! : end;
  }

  /** The edges that follow if the version of one writer is older than that of another. */
  private edges({ writers, readers }: OpenKey, older: number, newer: number): number[] {
    const { writes } = this;
    const next = writers[newer]!;
    const edges = [writers[older]! + writes, next];
    for (const { txn } of readers[older]!) if (txn !== next) edges.push(txn, next + writes);
    return edges;
  }
}
