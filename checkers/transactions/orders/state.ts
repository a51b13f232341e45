import { Relation } from '../graph/relation.ts';
import type { OpenKey, OrderProblem } from './problem.ts';

/** Which orders between transactions apply in addition to the dependencies. */
export interface Level {
  readonly session: boolean;
  readonly realtime: boolean;
}

/** The reason why one version of a key is considered older than another. */
export type OrderReason = 'known' | 'assumed' | 'forced' | 'transitive';

export interface Decision {
  /** Index into the problem's `keys`. `before` and `after` are indices into that key's `writers`. */
  readonly key: number;
  readonly before: number;
  readonly after: number;
  readonly ground: OrderReason;
}

/** The dependencies that follow from the version orders decided so far. */
export class OrderState {
  readonly problem: OrderProblem;
  readonly level: Level;
  /** Reads-from, plus session and real-time order if the level includes them. */
  readonly given: Relation;
  /** Transitive closure of `given` and the version orders. Excludes anti-dependencies. */
  readonly depends: Relation;
  readonly versions: Relation;
  /** Anti-dependencies, from each reader to all writers of later versions. */
  readonly missed: Relation;
  readonly trail: Decision[];
  /** For each key, a matrix over its writers: 1 if the row's version is older than the column's. */
  private readonly older: readonly Uint8Array[];

  private constructor(problem: OrderProblem, level: Level, from?: OrderState) {
    const size = problem.nodes.length;
    this.problem = problem;
    this.level = level;
    this.given = from?.given ?? new Relation(size);
    this.depends = from?.depends.clone() ?? new Relation(size);
    this.versions = from?.versions.clone() ?? new Relation(size);
    this.missed = from?.missed.clone() ?? new Relation(size);
    this.trail = from?.trail.slice() ?? [];
    this.older =
      from?.older.map((matrix) => matrix.slice()) ??
      problem.keys.map(({ writers }) => new Uint8Array(writers.length ** 2));
  }

  static begin(problem: OrderProblem, level: Level): OrderState {
    const state = new OrderState(problem, level);
    const { given, depends, missed } = state;
    for (const { from, to } of problem.readsFrom) given.add(from, to);
    for (let a = 0; a < given.size; a++) {
      for (let b = 0; b < given.size; b++) {
        if (level.session && problem.inSession(a, b)) given.add(a, b);
        if (level.realtime && problem.inRealTime(a, b)) given.add(a, b);
      }
    }
    depends.bits.set(given.bits);
    depends.close();
    for (const { writers, initialReaders } of problem.keys) {
      for (const { txn } of initialReaders) for (const w of writers) if (w !== txn) missed.add(txn, w);
    }
    problem.keys.forEach((openKey, key) => {
      for (let a = 0; a < openKey.writers.length; a++) {
        for (let b = 0; b < openKey.writers.length; b++) {
          if (a !== b && problem.isKnown(openKey, a, b)) state.decide(key, a, b, 'known');
        }
      }
    });
    return state;
  }

  clone(): OrderState {
    return new OrderState(this.problem, this.level, this);
  }

  isOlder(key: number, a: number, b: number): boolean {
    return this.older[key]![a * this.writers(key) + b] === 1;
  }

  isDecided(key: number, a: number, b: number): boolean {
    return this.isOlder(key, a, b) || this.isOlder(key, b, a);
  }

  /** Orders the version of `before` ahead of the version of `after`, and closes the order transitively. */
  decide(key: number, before: number, after: number, ground: OrderReason): void {
    if (this.isOlder(key, before, after)) return;
    this.put(key, before, after, ground);
    const count = this.writers(key);
    for (let p = 0; p < count; p++) {
      if (p !== before && !this.isOlder(key, p, before)) continue;
      for (let q = 0; q < count; q++) {
        if (q !== after && !this.isOlder(key, after, q)) continue;
        if (p !== q && !this.isOlder(key, p, q)) this.put(key, p, q, 'transitive');
      }
    }
  }

  /** Calls `visit` for each pair of writers of a key whose order is undecided. */
  eachOpen(visit: (key: number, a: number, b: number) => void): void {
    for (let key = 0; key < this.problem.keys.length; key++) {
      const count = this.writers(key);
      for (let a = 0; a < count; a++) {
        for (let b = a + 1; b < count; b++) if (!this.isDecided(key, a, b)) visit(key, a, b);
      }
    }
  }

  private put(key: number, before: number, after: number, ground: OrderReason): void {
    const { writers, readers }: OpenKey = this.problem.keys[key]!;
    const [a, b] = [writers[before]!, writers[after]!];
    this.older[key]![before * writers.length + after] = 1;
    this.trail.push({ key, before, after, ground });
    this.versions.add(a, b);
    this.depends.addClosed(a, b);
    for (const { txn } of readers[before]!) if (txn !== b) this.missed.add(txn, b);
  }

  private writers(key: number): number {
    return this.problem.keys[key]!.writers.length;
  }
}
