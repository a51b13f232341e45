import type { Finding, Header } from '../format/header.ts';
import { isOutputLevel, OUTCOMES, STEP } from '../format/tables.ts';
import type { Filter } from './filter.ts';
import { type LeaderPeriod, leaderPeriodsOf } from './leader-periods.ts';
import { Memory } from './memory.ts';
import { binarySearch } from './search.ts';
import { type ShortNames, shortNames } from './short-names.ts';
import type { Tables, Unpacked } from './unpack.ts';

/** The operations of a lane, in order. `bad` lists only the operations whose outcome is not ok. */
export interface LaneIndex {
  readonly all: Uint32Array;
  readonly bad: Uint32Array;
}

/** A run as tables of numbers, with the indexes that are needed to draw it and step through it. */
export class Run {
  readonly header: Header;
  readonly text: (number: number) => string;
  readonly op: Tables['op'];
  readonly message: Tables['message'];
  readonly step: Tables['step'];
  readonly log: Tables['log'];
  readonly memory: Memory;
  readonly reigns: readonly LeaderPeriod[];
  /** The name of each lane's first process, which identifies the lane in both runs of a comparison. */
  readonly laneNames: readonly string[];
  /** Short names of nodes, for narrow places. */
  readonly nodeNames: ShortNames;
  /** The longest delivery time of any message, which bounds how far back a visible arrow can start. */
  readonly slowest: number;
  readonly hasSyncs: boolean;
  /** Whether a program printed a line, traced an event or crashed. */
  readonly hasOutput: boolean;
  private readonly laneCache = new Map<string, readonly LaneIndex[]>();

  constructor(unpacked: Unpacked) {
    const { header, tables, text } = unpacked;
    this.header = header;
    this.text = text;
    this.op = tables.op;
    this.message = tables.message;
    this.step = tables.step;
    this.log = tables.log;
    this.slowest = this.message.took.reduce((max, latency) => Math.max(max, latency), 0);
    this.hasSyncs = this.step.kind.includes(STEP.synced);
    this.hasOutput = this.log.level.some(isOutputLevel);
    this.laneNames = laneNamesOf(header);
    this.nodeNames = shortNames(header.nodes);
    this.memory = new Memory(unpacked);
    this.reigns = leaderPeriodsOf(header, this.memory, this.op.start[0] ?? 0);
  }

  /** The time at which an operation completed, or the end of the run if it never did. */
  end(op: number): number {
    const { start, took } = this.op;
    return took[op] === 0 ? this.header.end : start[op]! + took[op]! - 1;
  }

  /** The JSON of an operation's argument or result, or the text of its error; empty if there is none. */
  value(op: number, which: 'asked' | 'answered' | 'error'): string {
    return this.text(this.op[which][op]!);
  }

  keyOf(op: number): string {
    return this.header.keys[this.op.key[op]! - 1] ?? '';
  }

  nodeOf(op: number): string {
    return this.header.nodes[this.op.node[op]! - 1] ?? '';
  }

  laneOf(op: number): number {
    return this.header.processes[this.op.process[op]!]!.lane;
  }

  /** The endpoint that sends an operation's messages: its process, or in a function test the machine on which it ran. */
  callerOf(op: number): number {
    const { nodes, processes } = this.header;
    const process = this.op.process[op]!;
    const { home } = processes[process]!;
    return home < 0 ? nodes.length + process : home;
  }

  /** The name of the endpoint that `callerOf` returns: `process 4`, or the machine's name. */
  clientOf(op: number): string {
    return this.endpoint(this.callerOf(op));
  }

  /** The name of a message endpoint. Nodes are numbered first, then processes. */
  endpoint(number: number): string {
    const { nodes, processes } = this.header;
    const process = processes[number - nodes.length];
    return nodes[number] ?? nodes[process?.home ?? -1] ?? `process ${process?.name ?? '?'}`;
  }

  /** The operations of each lane that pass a filter. */
  lanes(filter: Filter): readonly LaneIndex[] {
    const name = JSON.stringify(filter);
    const cached = this.laneCache.get(name);
    if (cached !== undefined) return cached;
    const lanes = this.buildLaneIndex(filter);
    // The cache keeps only the first entry, which is the unfiltered index, and the latest entry.
    if (this.laneCache.size > 1) this.laneCache.delete([...this.laneCache.keys()][1]!);
    this.laneCache.set(name, lanes);
    return lanes;
  }

  /** The operation that passes a filter and is nearest to a time range. Undefined if none passes. */
  nearestOperation(filter: Filter, from: number, to: number): number | undefined {
    const distance = (op: number) => Math.max(0, this.op.start[op]! - to, from - this.end(op));
    return this.lanes(filter)
      .flatMap(({ all }) => {
        const next = binarySearch(all.length, (i) => this.end(all[i]!) >= from);
        return [...all.subarray(Math.max(0, next - 1), next + 1)];
      })
      .sort((a, b) => distance(a) - distance(b))[0];
  }

  private buildLaneIndex(filter: Filter): LaneIndex[] {
    const { op, header } = this;
    const all: number[][] = this.laneNames.map(() => []);
    const laneOf = Int32Array.from(header.processes, ({ lane }) => lane);
    const key = filter.key === '' ? -1 : header.keys.indexOf(filter.key) + 1;
    const node = filter.node === '' ? -1 : header.nodes.indexOf(filter.node) + 1;
    const process = filter.process === '' ? -1 : Number(filter.process);
    const outcome = (OUTCOMES as readonly string[]).indexOf(filter.outcome);
    for (let i = 0; i < op.start.length; i++) {
      const opLane = laneOf[op.process[i]!]!;
      if (node >= 0 && op.node[i] !== node) continue;
      if (process >= 0 && op.process[i] !== process) continue;
      if (outcome >= 0 && op.outcome[i] !== outcome) continue;
      if (key >= 0 && op.key[i] !== key && !this.touches(i, filter.key)) continue;
      all[opLane]!.push(i);
    }
    return all.map((ops) => ({
      all: Uint32Array.from(ops),
      bad: Uint32Array.from(ops.filter((i) => op.outcome[i] !== 0)),
    }));
  }

  /**
   * Whether a transaction accesses a key, as in `["append","x",1]` or `["r",12,null]`. Searches the text, because parsing
   * every transaction would be too slow.
   */
  private touches(op: number, key: string): boolean {
    if (this.op.key[op] !== 0) return false;
    const asked = this.value(op, 'asked');
    return asked.includes(`",${JSON.stringify(key)},`) || asked.includes(`",${key},`);
  }
}

/** Names each lane after its first process, or after the machine on which that process runs. */
function laneNamesOf({ processes, nodes }: Header): string[] {
  const names: string[] = [];
  for (const { name, lane, home } of processes) names[lane] ??= nodes[home] ?? `process ${name}`;
  return names;
}

/** The operations of a counterexample that should be visible together. Witnesses are left out, since they may come much later. */
export function coreOf({ ops, witnesses, logged }: Finding): readonly number[] {
  const core = ops.filter((op) => !witnesses.includes(op));
  return core.length === 0 && logged.every(({ time }) => time === null) ? ops : core;
}

/** The time span of an anomaly, or undefined if it refers to no time. */
export function spanOf(
  run: Run,
  finding: Finding,
): { readonly begin: number; readonly end: number } | undefined {
  const { logged, event } = finding;
  const times = [
    ...coreOf(finding).flatMap((op) => [run.op.start[op]!, run.end(op)]),
    ...logged.flatMap(({ time }) => time ?? []),
    ...(event === null ? [] : [event.time]),
  ];
  return times.length === 0 ? undefined : { begin: Math.min(...times), end: Math.max(...times) };
}
