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
 * Decides whether the transactions have a valid total order. In `serial` mode, each transaction takes effect at one
 * instant. In `snapshot` mode, it reads at one instant and writes at a later instant, with no other write to its
 * written keys in between. Returns true, a subset of the transactions that has no valid order, or `undecided` if the
 * step budget ran out.
 *
 * Constraints are generated lazily: the order of two versions becomes a choice for the solver only when a candidate
 * order violates it, so most pairs never become choices. `knownPairs` lists the pairs whose version order is known.
 * They are added up front, because a violation of them might not show in any read.
 */
export function totalOrder(
  problem: OrderProblem,
  knownPairs: VersionPairs,
  level: Level,
  mode: Mode,
  steps: Steps,
): true | readonly number[] | 'undecided' {
  return new TotalOrder(problem, knownPairs, level, mode, steps).run();
}

class TotalOrder {
  private readonly problem: OrderProblem;
  private readonly knownPairs: VersionPairs;
  private readonly level: Level;
  /** Transaction `t` reads at node `t` and writes at node `t + writeOffset`. The offset is 0 in `serial` mode. */
  private readonly writeOffset: number;
  private readonly graph: AcyclicGraph;
  private readonly choices: Choices;
  private readonly steps: Steps;
  /** For each key, the pairs of writers that already have a choice. */
  private readonly chosen: readonly Set<number>[];

  constructor(problem: OrderProblem, knownPairs: VersionPairs, level: Level, mode: Mode, steps: Steps) {
    const size = problem.nodes.length;
    this.problem = problem;
    this.knownPairs = knownPairs;
    this.level = level;
    this.steps = steps;
    this.writeOffset = mode === 'snapshot' ? size : 0;
    this.graph = new AcyclicGraph(this.nodesByTime());
    this.choices = new Choices(this.graph, steps);
    this.chosen = problem.keys.map(() => new Set());
  }

  run(): true | readonly number[] | 'undecided' {
    const cycle = this.addFixedEdges();
    if (cycle !== undefined) return this.transactions(cycle);
    for (;;) {
      const possible = this.choices.solve();
      if (possible === 'undecided') return possible;
      if (!possible) return this.transactions(this.choices.core());
      if (!this.addViolatedChoices()) return true;
    }
  }

  /** Maps nodes to their transactions, ignoring the auxiliary nodes (`startNode` and `firstWrite`). */
  private transactions(nodes: Iterable<number>): number[] {
    const size = this.problem.nodes.length;
    const found = new Set<number>();
    for (const node of nodes) if (node < size + this.writeOffset) found.add(node % size);
    return [...found].sort((a, b) => a - b);
  }

  /** Sorts all nodes by time in the history, which is the best initial guess for the order. */
  private nodesByTime(): Int32Array {
    const { nodes, txns, keys } = this.problem;
    const { writeOffset } = this;
    const size = nodes.length;
    const time = new Float64Array(size * 2 + writeOffset + keys.length);
    for (let t = 0; t < size; t++) {
      const begin = txns.invoke[nodes[t]!]!;
      const end = txns.complete[nodes[t]!]!;
      time[t] = writeOffset > 0 || end < 0 ? begin : end;
      if (writeOffset > 0) time[t + writeOffset] = end < 0 ? begin : end;
      time[this.startNode(t)] = begin - 0.5;
    }
    // A key's first-write node comes just before its earliest writer.
    for (const [key, { writers }] of keys.entries())
      time[this.firstWrite(key)] =
        writers.reduce((first, w) => Math.min(first, time[w + writeOffset]!), Infinity) - 0.25;
    return Int32Array.from(time.keys()).sort((a, b) => time[a]! - time[b]! || a - b);
  }

  /** The auxiliary node for the moment at which transaction `t` began. */
  private startNode(t: number): number {
    return this.problem.nodes.length + this.writeOffset + t;
  }

  /** The auxiliary node that precedes all writes of a key. */
  private firstWrite(key: number): number {
    return this.problem.nodes.length * 2 + this.writeOffset + key;
  }

  /** Adds the edges that hold in every order. Returns the nodes of a cycle among them, if any. */
  private addFixedEdges(): readonly number[] | undefined {
    const { graph } = this;
    for (const [from, to] of this.fixedEdges()) {
      const cycle = graph.add(from, to, GIVEN);
      if (cycle !== undefined) return [from, to, ...cycle.map((edge) => graph.from[edge]!)];
    }
    this.steps.spend(graph.work + graph.from.length);
    return undefined;
  }

  private *fixedEdges(): Iterable<readonly [from: number, to: number]> {
    const { problem, writeOffset } = this;
    const size = problem.nodes.length;
    if (writeOffset > 0) for (let t = 0; t < size; t++) yield [t, t + writeOffset];
    if (this.level.session) yield* this.sessions();
    if (this.level.realtime) yield* this.realTime();
    for (const { from, to } of problem.readsFrom) yield [from + writeOffset, to];
    for (const [older, newer] of this.knownPairs) yield [older + writeOffset, newer];
    for (const [key, { writers, initialReaders }] of problem.keys.entries()) {
      if (initialReaders.length === 0) continue;
      const first = this.firstWrite(key);
      const writing = new Set(writers);
      for (const w of writers) yield [first, w + writeOffset];
      for (const { txn } of initialReaders) {
        if (!writing.has(txn)) yield [txn, first];
        else for (const w of writers) if (w !== txn) yield [txn, w + writeOffset];
      }
    }
  }

  private *sessions(): Iterable<readonly [from: number, to: number]> {
    const { nodes, sessions } = this.problem;
    const last = new Map<number, number>();
    for (let t = 0; t < nodes.length; t++) {
      const session = sessions.chain[nodes[t]!]!;
      const before = last.get(session);
      if (before !== undefined) yield [before + this.writeOffset, t];
      last.set(session, t);
    }
  }

  private *realTime(): Iterable<readonly [from: number, to: number]> {
    const { nodes, inRealTime } = this.problem;
    for (let t = 0; t < nodes.length; t++) {
      yield [this.startNode(t), t];
      if (t > 0) yield [this.startNode(t - 1), this.startNode(t)];
      // One edge to the first transaction that began after `t` ended is enough, because start nodes form a chain.
      const next = firstIndex(t + 1, nodes.length, (later) => inRealTime(t, later));
      if (next < nodes.length) yield [t + this.writeOffset, this.startNode(next)];
    }
  }

  /** Adds a choice for each pair of versions that the current order violates. Returns false if there is none. */
  private addViolatedChoices(): boolean {
    const { place } = this.graph;
    const { writeOffset } = this;
    let found = false;
    const violations: [key: number, a: number, b: number][] = [];
    for (const [key, openKey] of this.problem.keys.entries()) {
      const { writers, readers } = openKey;
      const order = writers
        .map((_, w) => w)
        .sort((a, b) => place[writers[a]! + writeOffset]! - place[writers[b]! + writeOffset]!);
      this.steps.spend(writers.length);
      for (const [i, a] of order.entries()) {
        const last = readers[a]!.reduce((most, { txn }) => Math.max(most, place[txn]!), -1);
        for (let j = i + 1; j < order.length; j++) {
          const b = order[j]!;
          const overlap = writeOffset > 0 && place[writers[b]!]! < place[writers[a]! + writeOffset]!;
          const between = place[writers[b]! + writeOffset]! < last;
          if (!overlap && !between) break;
          violations.push([key, a, b]);
        }
      }
    }
    for (const [key, a, b] of violations)
      found = this.addChoice(key, Math.min(a, b), Math.max(a, b)) || found;
    return found;
  }

  /** Adds a choice for the order of two versions. Returns false if it already exists. */
  private addChoice(key: number, a: number, b: number): boolean {
    const openKey = this.problem.keys[key]!;
    const pair = a * openKey.writers.length + b;
    if (this.chosen[key]!.has(pair)) return false;
    this.chosen[key]!.add(pair);
    const [first, second] = [openKey.writers[a]!, openKey.writers[b]!];
    const isOrderKnown = this.problem.isKnown(openKey, a, b) || this.problem.isKnown(openKey, b, a);
    const forwards = isOrderKnown
      ? this.problem.isKnown(openKey, a, b)
      : this.endEvent(first) < this.endEvent(second);
    this.choices.add(
      this.edges(openKey, a, b),
      this.edges(openKey, b, a),
      [first, second],
      forwards ? 0 : 1,
      isOrderKnown,
    );
    return true;
  }

  private endEvent(t: number): number {
    const { nodes, txns } = this.problem;
    const end = txns.complete[nodes[t]!]!;
    return end < 0 ? txns.invoke[nodes[t]!]! : end;
  }

  /** Returns the edges that follow if the version of writer `older` precedes the version of writer `newer`. */
  private edges({ writers, readers }: OpenKey, older: number, newer: number): number[] {
    const { writeOffset } = this;
    const next = writers[newer]!;
    const edges = [writers[older]! + writeOffset, next];
    for (const { txn } of readers[older]!) if (txn !== next) edges.push(txn, next + writeOffset);
    return edges;
  }
}
