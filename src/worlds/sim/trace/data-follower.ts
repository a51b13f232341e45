import { jsonOf } from '../../../../histories/plain-value.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import type { FollowedValue } from '../../../core/world/data-trail.ts';
import type { Endpoint } from '../../../core/world/happening.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Machine } from '../machine.ts';
import type { HaltCallback } from '../moments/halt.ts';
import type { Simulation } from '../simulation.ts';
import { FileCopies } from './file-copies.ts';
import { ValuePattern } from './value-pattern.ts';

/** A short value is searched for on all nodes until this long after its operation ends. Later matches would mostly be coincidences. */
const REPLICATION_WINDOW: Nanos = 2 * SECOND;

/** A short value is recognized again by its context, which is this many bytes before its first copy in a file. */
const CONTEXT_BYTES = 6;

/** The maximum number of tracked copies. A program may rewrite a whole file for every request. */
const MAX_COPIES = 20_000;

/** Starts following a value, from a halt at the beginning of a run. The follower only observes, so the run does not change. */
export const atHalt: HaltCallback = ({ sim }, task) => {
  const follower = new DataFollower(sim, task as FollowedValue);
  sim.tracer!.onPayload = (...message) => follower.message(...message);
  sim.machines.watch((machine) => follower.watch(machine));
};

/** Looks for a value in every message and every write, and reports its findings as `data` events of the trace. */
class DataFollower {
  private readonly sim: Simulation;
  private readonly followed: FollowedValue;
  private readonly pattern: ValuePattern;
  /** The nodes that have sent or received the value. */
  private readonly holders = new Set<NodeId>();
  private readonly reported = new Set<string>();
  /** The bytes before the first copy of a short value in each file, by node. */
  private readonly contexts = new Map<NodeId, Map<string, string>>();
  private readonly disks = new Map<NodeId, FileCopies>();
  private copies = 0;

  constructor(sim: Simulation, followed: FollowedValue) {
    this.sim = sim;
    this.followed = followed;
    this.pattern = new ValuePattern(followed.value);
  }

  message(
    sender: Endpoint,
    to: Endpoint,
    content: unknown,
    bytes: Uint8Array | undefined,
    isDelivered: boolean,
  ): void {
    const from = typeof sender === 'number' ? 'client' : sender;
    if (typeof to === 'number' || from === to || this.holders.has(to) || !this.isFollowing()) return;
    const link = `${from} ${to} ${isDelivered}`;
    if (this.reported.has(link)) return;
    // A short value can match by coincidence, so it counts only during its operation, or soon after when sent by a node that holds it.
    const isPlausible =
      this.holders.size === 0
        ? this.isOperationPending()
        : this.holders.has(from) && this.isInReplicationWindow();
    if (this.pattern.isAmbiguous && !isPlausible) return;
    if (this.pattern.find(latin1(bytes ?? Buffer.from(jsonOf(content)))) === undefined) return;
    this.reported.add(link);
    if (isDelivered) {
      // Discard matches from before the value was first delivered, which were coincidences.
      if (this.holders.size === 0) this.contexts.clear();
      this.contexts.delete(to);
      this.holders.add(from).add(to);
    }
    this.sim.tracer!.record({
      what: 'data',
      node: to,
      data: { kind: 'message', from, content, isDelivered, isAmbiguous: this.pattern.isAmbiguous },
    });
  }

  /** Observes the disk of a machine. Returns a function that stops observing. */
  watch(machine: Machine): () => void {
    const { sim } = this;
    const { id: node, disk } = machine;
    // A host that begins to trace programs is replaced by another machine, but keeps its files.
    const copies =
      this.disks.get(node) ?? new FileCopies((data) => sim.tracer!.record({ what: 'data', node, data }));
    this.disks.set(node, copies);
    const observer = (event: DiskEvent) => {
      if (!this.isFollowing()) return;
      copies.observe(event, disk, sim.now);
      // After the last copy is lost, the same few bytes probably belong to a new record at the same offset, so stop matching this context.
      if (event.call === 'lost' && !copies.hasMatch && this.contexts.get(node)?.has(event.file))
        this.contexts.get(node)!.set(event.file, '');
      if (event.call === 'write' && this.copies < MAX_COPIES) this.search(node, event, copies);
    };
    disk.observers.add(observer);
    return () => void disk.observers.delete(observer);
  }

  private search(
    node: NodeId,
    { file, at, bytes }: Extract<DiskEvent, { call: 'write' }>,
    copies: FileCopies,
  ): void {
    const found = this.find(node, file, latin1(bytes));
    if (found === undefined && !this.isOperationPending()) return;
    const [from, to] = found ?? [0, bytes.length];
    const copy = { id: this.copies++, file, isMatch: found !== undefined, written: this.sim.now };
    copies.add({ kind: 'copy', ...copy }, [at + from, at + to]);
  }

  private find(node: NodeId, file: string, text: string): readonly [number, number] | undefined {
    const { pattern } = this;
    if (!pattern.isAmbiguous) return pattern.find(text);
    const contexts = this.contexts.get(node) ?? new Map<string, string>();
    this.contexts.set(node, contexts);
    for (const context of contexts.values()) {
      const repeated = context === '' ? undefined : pattern.find(text, true, context);
      if (repeated !== undefined) return repeated;
    }
    if (
      contexts.has(file) ||
      !(this.isOperationPending() || (this.holders.has(node) && this.isInReplicationWindow()))
    )
      return undefined;
    const found = pattern.find(text, /[^\t\n\r -~]/.test(text));
    if (found !== undefined) contexts.set(file, text.slice(Math.max(0, found[0] - CONTEXT_BYTES), found[0]));
    return found;
  }

  private isFollowing(): boolean {
    const { operation, missed } = this.followed;
    return this.sim.now >= (operation?.start ?? 0) && this.sim.now <= missed;
  }

  private isOperationPending(): boolean {
    return this.sim.now <= (this.followed.operation?.end ?? -1);
  }

  private isInReplicationWindow(): boolean {
    const { operation } = this.followed;
    return operation !== undefined && this.sim.now <= operation.end + REPLICATION_WINDOW;
  }
}

function latin1({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('latin1');
}
