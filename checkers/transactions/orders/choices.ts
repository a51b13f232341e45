import type { AcyclicGraph } from '../../structures/acyclic-graph.ts';
import type { Steps } from '../graph/steps.ts';
import { RecentFirst } from './recent-first.ts';

/** A flat list of edges: from, to, from, to, ... */
export type Edges = readonly number[];

/** One alternative of a choice: `2 * choice` for the first, `2 * choice + 1` for the second. */
type Literal = number;

/** A disjunction: at least one of the literals must be true. */
interface Clause {
  readonly literals: Literal[];
  /** The clauses from which this clause was derived. */
  readonly parents: readonly number[];
  /** Nodes of the cycle that it forbids. */
  readonly cycle: readonly number[];
}

/** Label of edges that do not depend on any choice. */
export const GIVEN = -1;
const NO_REASON = -1;

/**
 * If a backjump would skip more levels than this, undo only the last level (Nadel and Ryvchin 2018,
 * "Chronological backtracking"). Conflicts are local in time, so the choices in between are unrelated.
 */
const MAX_BACKJUMP = 3;
const FIRST_RESTART = 100;
const RESTART_GROWTH = 1.3;

/**
 * A SAT solver that picks one of two edge sets for each choice, such that the graph stays acyclic. It uses
 * conflict-driven clause learning (Marques Silva and Sakallah 1996), with cycles as conflicts (Bayless et al. 2015,
 * "SAT modulo monotonic theories").
 *
 * Example: T1 and T2 both write x, and T3 reads T1's version. One alternative orders T1's version first, which adds
 * the edges T1 → T2 and T3 → T2. The other adds T2 → T1. If the graph already has T2 → T3, the first alternative
 * closes a cycle, and the solver learns to pick the second.
 */
export class Choices {
  private readonly graph: AcyclicGraph;
  private readonly steps: Steps;
  /** Indexed by literal. */
  private readonly edges: Edges[] = [];
  private readonly watches: number[][] = [];
  private readonly isTrue: boolean[] = [];
  /** Indexed by choice: the nodes involved, the saved phase, the decision level and the reason clause. */
  private readonly choiceNodes: (readonly number[])[] = [];
  private readonly preferred: Literal[] = [];
  private readonly level: number[] = [];
  private readonly reason: number[] = [];
  private readonly clauses: Clause[] = [];
  private readonly trail: Literal[] = [];
  /** Number of literals on the trail that have been propagated. */
  private propagated = 0;
  /** For each decision level, the length of the trail and the number of edges before it. */
  private readonly levels: (readonly [trailLength: number, edges: number])[] = [];
  private readonly queue = new RecentFirst();
  /** Choices fixed by a learned unit clause. They count as level 0 even if they were assigned later. */
  private readonly settled = new Set<number>();
  private refutation = -1;

  constructor(graph: AcyclicGraph, steps: Steps) {
    this.graph = graph;
    this.steps = steps;
  }

  /**
   * Adds a choice between two edge sets. `preferred` is the alternative to try first; with `isForced`, the only
   * alternative.
   */
  add(
    first: Edges,
    second: Edges,
    choiceNodes: readonly number[],
    preferred: 0 | 1,
    isForced: boolean,
  ): void {
    const choice = this.choiceNodes.length;
    this.edges.push(first, second);
    this.watches.push([], []);
    this.isTrue.push(false, false);
    this.choiceNodes.push(choiceNodes);
    this.preferred.push(choice * 2 + preferred);
    this.level.push(0);
    this.reason.push(NO_REASON);
    this.queue.add(choice);
    if (!isForced) return;
    this.backtrack(0);
    this.assign(choice * 2 + preferred, NO_REASON);
  }

  /** Solves the problem. Returns whether it is satisfiable, or `undecided` if the steps ran out. */
  solve(): boolean | 'undecided' {
    let conflicts = 0;
    let restart = FIRST_RESTART;
    while (this.refutation < 0) {
      if (this.steps.exhausted) return 'undecided';
      const conflict = this.propagate();
      if (conflict >= 0) {
        this.learn(conflict);
        if (++conflicts < restart) continue;
        conflicts = 0;
        restart *= RESTART_GROWTH;
        this.backtrack(0);
        continue;
      }
      const choice = this.queue.next((item) => this.isUnassigned(item));
      if (choice < 0) return true;
      this.levels.push([this.trail.length, this.graph.from.length]);
      this.assign(this.preferred[choice]!, NO_REASON);
    }
    return false;
  }

  /** Returns the nodes of the unsatisfiable core, after `solve` has returned false. */
  core(): Set<number> {
    const nodes = new Set<number>();
    const seen = new Set<number>();
    const stack = [this.refutation];
    for (let at = stack.pop(); at !== undefined; at = stack.pop()) {
      if (at < 0 || seen.has(at)) continue;
      seen.add(at);
      const { literals, parents, cycle } = this.clauses[at]!;
      for (const node of cycle) nodes.add(node);
      for (const literal of literals) {
        const choice = literal >> 1;
        for (const node of this.choiceNodes[choice]!) nodes.add(node);
        if (!this.isUnassigned(choice) && this.level[choice] === 0) stack.push(this.reason[choice]!);
      }
      stack.push(...parents);
    }
    return nodes;
  }

  private isUnassigned(choice: number): boolean {
    return !this.isTrue[choice * 2] && !this.isTrue[choice * 2 + 1];
  }

  private assign(literal: Literal, reason: number): void {
    this.isTrue[literal] = true;
    this.level[literal >> 1] = this.settled.has(literal >> 1) ? 0 : this.levels.length;
    this.reason[literal >> 1] = reason;
    this.trail.push(literal);
  }

  /** Runs unit propagation. Returns a conflicting clause, or -1. */
  private propagate(): number {
    while (this.propagated < this.trail.length) {
      const literal = this.trail[this.propagated++]!;
      const conflict = this.addEdges(literal);
      if (conflict >= 0) return conflict;
      const broken = this.updateWatches(literal ^ 1);
      if (broken >= 0) return broken;
    }
    return -1;
  }

  /** Adds a literal's edges to the graph. Returns a conflict clause if they close a cycle, or -1. */
  private addEdges(literal: Literal): number {
    const { graph } = this;
    const edges = this.edges[literal]!;
    const before = graph.work;
    for (let i = 0; i < edges.length; i += 2) {
      const cycle = graph.add(edges[i]!, edges[i + 1]!, literal);
      if (cycle === undefined) continue;
      this.steps.spend(graph.work - before);
      const literals = new Set([literal ^ 1]);
      for (const edge of cycle) if (graph.label[edge] !== GIVEN) literals.add(graph.label[edge]! ^ 1);
      const nodes = [edges[i]!, edges[i + 1]!, ...cycle.map((edge) => graph.from[edge]!)];
      return this.addClause([...literals], [], nodes);
    }
    this.steps.spend(edges.length + graph.work - before);
    return -1;
  }

  private addClause(literals: Literal[], parents: readonly number[], cycle: readonly number[]): number {
    this.steps.spend(literals.length + parents.length + cycle.length);
    this.clauses.push({ literals, parents, cycle });
    return this.clauses.length - 1;
  }

  /** Updates the clauses that watch `literal`, which has become false. Returns a conflicting clause, or -1. */
  private updateWatches(literal: Literal): number {
    const watches = this.watches[literal]!;
    let kept = 0;
    for (let i = 0; i < watches.length; i++) {
      const at = watches[i]!;
      const { literals } = this.clauses[at]!;
      this.steps.spend(1);
      if (literals[0] === literal) [literals[0], literals[1]] = [literals[1]!, literal];
      const other = literals[0]!;
      const next = this.isTrue[other] ? -1 : literals.findIndex((item, n) => n > 1 && !this.isTrue[item ^ 1]);
      if (next > 0) {
        [literals[1], literals[next]] = [literals[next]!, literal];
        this.watches[literals[1]!]!.push(at);
        continue;
      }
      watches[kept++] = at;
      if (this.isTrue[other]) continue;
      if (this.isTrue[other ^ 1]) {
        while (++i < watches.length) watches[kept++] = watches[i]!;
        watches.length = kept;
        return at;
      }
      this.assign(other, at);
    }
    watches.length = kept;
    return -1;
  }

  /** Analyzes a conflict, learns the clause at the first unique implication point, and backtracks. */
  private learn(conflict: number): void {
    // A settled choice may have been reassigned at a later level, so the conflict may belong to an earlier level.
    this.backtrack(this.maxLevel(this.clauses[conflict]!.literals));
    if (this.levels.length === 0) {
      this.refutation = conflict;
      return;
    }
    const parents = [conflict];
    const seen = new Set<number>();
    const learned: Literal[] = [];
    let stack = 0;
    let at = this.trail.length;
    let literals: readonly Literal[] = this.clauses[conflict]!.literals;
    let pivot: Literal;
    for (;;) {
      for (const literal of literals) {
        const choice = literal >> 1;
        if (seen.has(choice)) continue;
        seen.add(choice);
        if (this.level[choice] === 0) parents.push(this.reason[choice]!);
        else if (this.level[choice] === this.levels.length) stack++;
        else learned.push(literal);
      }
      do pivot = this.trail[--at]!;
      while (!seen.has(pivot >> 1) || this.level[pivot >> 1] !== this.levels.length);
      if (--stack === 0) break;
      const reason = this.reason[pivot >> 1]!;
      parents.push(reason);
      literals = this.clauses[reason]!.literals;
    }
    for (const choice of seen) this.queue.touch(choice);
    const level = this.maxLevel(learned);
    // The second literal is also watched, so put there the literal that backtracking will unassign first.
    const last = learned.findIndex((literal) => this.level[literal >> 1] === level);
    if (last > 0) [learned[0], learned[last]] = [learned[last]!, learned[0]!];
    const asserted = pivot ^ 1;
    const clause = this.addClause([asserted, ...learned], parents, []);
    const before = this.levels.length - 1;
    this.backtrack(before - level > MAX_BACKJUMP ? before : level);
    if (learned.length > 0) for (const item of [asserted, learned[0]!]) this.watches[item]!.push(clause);
    else this.settled.add(asserted >> 1);
    this.assign(asserted, clause);
  }

  /** The highest decision level of these literals, or 0. */
  private maxLevel(literals: readonly Literal[]): number {
    return literals.reduce((most, literal) => Math.max(most, this.level[literal >> 1]!), 0);
  }

  private backtrack(level: number): void {
    if (level >= this.levels.length) return;
    const [trailLength, edges] = this.levels[level]!;
    const reassign: [literal: Literal, reason: number][] = [];
    while (this.trail.length > trailLength) {
      const literal = this.trail.pop()!;
      const choice = literal >> 1;
      this.isTrue[literal] = false;
      this.preferred[choice] = literal;
      if (this.settled.has(choice)) reassign.push([literal, this.reason[choice]!]);
      else this.queue.release(choice);
    }
    this.graph.cut(edges);
    this.levels.length = level;
    this.propagated = trailLength;
    for (const [literal, reason] of reassign) this.assign(literal, reason);
  }
}
