import type { ClockState } from '../../core/faults/clock.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { type LiePolicy, newLiar } from '../../core/faults/lie.ts';
import type { Machine } from './machine.ts';
import type { SimNode } from './node.ts';

/** The methods of `Simulation` that control the process of a node. */
interface ProcessControl {
  start(node: SimNode): boolean;
  kill(node: SimNode, resets: boolean): boolean;
  resume(node: SimNode): boolean;
  drift(node: SimNode, ppm: number): void;
  leads(node: SimNode): boolean;
  wantMember(node: SimNode, member: NodeId, isWanted: boolean): void;
}

/** The `Machine` of an actor (`src/core/world/node-program.ts`). It forwards faults to the simulation. */
export class ActorRunner implements Machine {
  private readonly sim: ProcessControl;
  private readonly node: SimNode;

  constructor(sim: ProcessControl, node: SimNode) {
    this.sim = sim;
    this.node = node;
  }

  get id() {
    return this.node.id;
  }

  get disk() {
    return this.node.disk;
  }

  get traffic() {
    return this.node.traffic;
  }

  get clock(): ClockState {
    return this.node.clock;
  }

  set clock(clock: ClockState) {
    this.node.clock = clock;
  }

  get gone(): boolean {
    return this.node.gone;
  }

  set gone(gone: boolean) {
    this.node.gone = gone;
  }

  start(): boolean {
    return this.sim.start(this.node);
  }

  kill(resets: boolean): boolean {
    return this.sim.kill(this.node, resets);
  }

  pause(): boolean {
    if (this.node.process === null) return false;
    this.node.paused = true;
    return true;
  }

  resume(): boolean {
    return this.sim.resume(this.node);
  }

  drift(ppm: number): void {
    this.sim.drift(this.node, ppm);
  }

  lie(policy: LiePolicy | null): void {
    this.node.liar = policy && { policy, state: this.node.liar?.state ?? newLiar() };
  }

  wantMember(member: NodeId, isWanted: boolean): void {
    this.sim.wantMember(this.node, member, isWanted);
  }

  leads(): boolean {
    return this.sim.leads(this.node);
  }
}
