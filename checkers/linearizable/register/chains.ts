import { NEVER } from '../intervals.ts';
import { CAS, INITIAL, READ, type RegisterOperations, WRITE } from './encode.ts';

/**
 * A register's operations grouped by the value that they observed or installed (Gibbons and Korach 1997).
 * Each observed value must have a single writer. A *cluster* is a value's writer and its readers. A
 * compare-and-set from a to b places b's cluster directly after a's, so clusters form *chains*, and each
 * chain is contiguous in every linearization. Cluster 0 belongs to the initial value.
 *
 * Example: write(1), read = 1, cas(1, 2), write(3) form the clusters {write(1), read}, {cas} and {write(3)}.
 * The first two form one chain.
 */
export interface Chains {
  count: number;
  /**
   * Invocation of the first pending operation that was omitted because its value was never observed, or
   * `NEVER`.
   */
  firstLeftOut: number;
  /** Value of each cluster. */
  readonly value: Int32Array;
  /** The operation that wrote each cluster's value; -1 for the initial value. */
  readonly writer: Int32Array;
  /** Each cluster's first operation to complete and last operation to be invoked, or -1. */
  readonly first: Int32Array;
  readonly last: Int32Array;
  /** The next and previous cluster of the chain, or -1. */
  readonly next: Int32Array;
  readonly previous: Int32Array;
  /** Cluster of each observed value of this register, or -1. */
  readonly ofValue: Int32Array;
}

export type ClusterViolation =
  | { readonly kind: 'thin-air'; readonly reader: number }
  | { readonly kind: 'future'; readonly reader: number; readonly writer: number }
  | { readonly kind: 'double-cas'; readonly first: number; readonly second: number };

/** Sentinels in `ChainBuilder.writerOf`, which otherwise holds operation indices. */
const NO_WRITER = -1;
const INITIALLY = -2;

/** Builds the chains of one register at a time, reusing its tables. */
export class ChainBuilder {
  readonly chains: Chains;
  /** The violations that the last build found. */
  violations: ClusterViolation[] = [];
  /** Writer of each value. */
  private readonly writerOf: Int32Array;
  private readonly writerCount: Uint8Array;
  private readonly observed: Uint8Array;

  constructor(values: number, operations: number) {
    const column = (length: number) => new Int32Array(length);
    this.writerOf = column(values).fill(NO_WRITER);
    this.writerCount = new Uint8Array(values);
    this.observed = new Uint8Array(values);
    this.chains = {
      count: 0,
      firstLeftOut: NEVER,
      value: column(operations + 1),
      writer: column(operations + 1),
      first: column(operations + 1),
      last: column(operations + 1),
      next: column(operations + 1),
      previous: column(operations + 1),
      ofValue: column(values).fill(-1),
    };
  }

  /** Builds the chains of `ops`. Returns undefined if an observed value has several writers. */
  build(ops: RegisterOperations): Chains | undefined {
    this.chains.count = 0;
    this.chains.firstLeftOut = NEVER;
    this.violations = [];
    this.noteWriters(ops);
    if (this.markObserved(ops)) {
      this.cluster(ops);
      return this.chains;
    }
    this.forget(ops);
    return undefined;
  }

  /** Clears the tables for the next register. */
  forget(ops: RegisterOperations): void {
    const { kind, value, next } = ops;
    for (let i = 0; i < kind.length; i++) {
      this.clear(value[i]!);
      if (kind[i] === CAS) this.clear(next[i]!);
    }
    this.clear(INITIAL);
  }

  private clear(v: number): void {
    this.writerOf[v] = NO_WRITER;
    this.writerCount[v] = 0;
    this.observed[v] = 0;
    this.chains.ofValue[v] = -1;
  }

  private noteWriters({ kind, value, next }: RegisterOperations): void {
    this.writerOf[INITIAL] = INITIALLY;
    this.writerCount[INITIAL] = 1;
    for (let i = 0; i < kind.length; i++) {
      const installed = kind[i] === WRITE ? value[i]! : kind[i] === CAS ? next[i]! : -1;
      if (installed < 0) continue;
      this.writerOf[installed] = i;
      if (this.writerCount[installed]! < 2) this.writerCount[installed]!++;
    }
  }

  /**
   * Marks the values that completed operations observed. If a compare-and-set installed such a value, its
   * expected value counts as observed too, even if it is pending. Returns false if an observed value has
   * several writers.
   */
  private markObserved({ kind, value, ret }: RegisterOperations): boolean {
    for (let i = 0; i < kind.length; i++) {
      if (ret[i] === NEVER || (kind[i] !== READ && kind[i] !== CAS)) continue;
      let v = value[i]!;
      while (this.observed[v] === 0) {
        this.observed[v] = 1;
        if (this.writerCount[v]! > 1) return false;
        const writer = this.writerOf[v]!;
        if (writer < 0 || kind[writer] !== CAS) break;
        v = value[writer]!;
      }
    }
    return true;
  }

  private cluster(ops: RegisterOperations): void {
    const { kind, value, next, call, ret } = ops;
    const { ofValue } = this.chains;
    this.addCluster(INITIAL, -1);
    ofValue[INITIAL] = 0;
    for (let i = 0; i < kind.length; i++) {
      const installed = kind[i] === WRITE ? value[i]! : kind[i] === CAS ? next[i]! : -1;
      if (installed < 0) continue;
      if (ret[i] === NEVER && this.observed[installed] === 0) {
        this.chains.firstLeftOut = Math.min(this.chains.firstLeftOut, call[i]!);
        continue;
      }
      // An unobserved value may have many writes. Each forms its own cluster.
      const cluster = this.addCluster(installed, i);
      if (this.observed[installed] === 1) ofValue[installed] = cluster;
      this.include(ops, cluster, i);
    }
    for (let i = 0; i < kind.length; i++) {
      if (kind[i] === READ) this.addReader(ops, i);
    }
    for (let cluster = 1; cluster < this.chains.count; cluster++) this.link(ops, cluster);
  }

  private addCluster(value: number, writer: number): number {
    const { chains } = this;
    const cluster = chains.count++;
    chains.value[cluster] = value;
    chains.writer[cluster] = writer;
    chains.first[cluster] = chains.last[cluster] = chains.next[cluster] = chains.previous[cluster] = -1;
    return cluster;
  }

  private include({ call, ret }: RegisterOperations, cluster: number, op: number): void {
    const { first, last } = this.chains;
    if (first[cluster]! < 0 || ret[op]! < ret[first[cluster]!]!) first[cluster] = op;
    if (last[cluster]! < 0 || call[op]! > call[last[cluster]!]!) last[cluster] = op;
  }

  private addReader(ops: RegisterOperations, reader: number): void {
    const cluster = this.chains.ofValue[ops.value[reader]!]!;
    if (cluster < 0) {
      this.violations.push({ kind: 'thin-air', reader });
      return;
    }
    const writer = this.chains.writer[cluster]!;
    if (writer >= 0 && ops.ret[reader]! < ops.call[writer]!)
      this.violations.push({ kind: 'future', reader, writer });
    this.include(ops, cluster, reader);
  }

  private link(ops: RegisterOperations, cluster: number): void {
    const { chains } = this;
    const cas = chains.writer[cluster]!;
    if (ops.kind[cas] !== CAS) return;
    const from = chains.ofValue[ops.value[cas]!]!;
    if (from < 0) this.violations.push({ kind: 'thin-air', reader: cas });
    else if (chains.next[from]! >= 0) {
      this.violations.push({ kind: 'double-cas', first: chains.writer[chains.next[from]!]!, second: cas });
    } else {
      chains.next[from] = cluster;
      chains.previous[cluster] = from;
    }
  }
}
