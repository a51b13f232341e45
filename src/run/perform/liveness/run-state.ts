import { crashes } from '../../../../checkers/any-run/crashes.ts';
import { OutageExcuses } from '../../../../checkers/any-run/outage-excuses.ts';
import { RESTART } from '../../../../histories/fault-events.ts';
import { PROCEDURE_STEP } from '../../../../histories/maintenance-events.ts';
import { MEMBER_LEFT, MEMBER_RETIRED, MEMBER_UNCONFIRMED } from '../../../../histories/member-events.ts';
import type { Op } from '../../../../histories/op.ts';
import { isAnswer } from '../../../../histories/rejections.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { destroys, explains, findFaultDeclaration, type Symptom } from '../../../core/faults/kinds.ts';
import { REPAIRS } from '../../../core/faults/repair.ts';
import type { Generator } from '../../../core/generator/generator.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Variation } from '../../../core/spec/variation.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { PROGRAM_OUTPUT } from '../../../core/world/program-lines.ts';
import { type RandomStream, randomOf } from '../../../core/world/random.ts';
import { hasRoles, toleratesLoss } from '../../../core/world/topology.ts';
import type { Observation, World } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import { Baseline, type Phase } from './baseline.ts';
import { Holds } from './holds.ts';
import { LockSuspects } from './lock-suspects.ts';
import { OperationKinds } from './operation-kinds.ts';

/** The events after which nodes may need time to recover, although no fault was injected. */
const DISRUPTIONS: ReadonlySet<string> = new Set(['process/exit', 'process/crash', RESTART, PROCEDURE_STEP]);

/** The responses of one node to clients and probes. */
export interface NodeState {
  /** The fault-free time of the run when the node last answered or started. */
  answeredAt: Nanos;
  /** Whether it has answered since the last fault, repair or exit. */
  hasWorked: boolean;
  /** When the oldest request since its last answer began. */
  waitingSince: Nanos | null;
  /** How long it took to reject its latest request. Undefined if that request had another outcome. */
  rejectedAfter?: Nanos | undefined;
}

/** The state of a run: its phase, the faults in effect, their lasting effects, and what each node has served. It is the first monitor. */
export class RunState implements Monitor {
  readonly world: World;
  /** How this run differs from a plain run of its test, if it is a repetition. */
  readonly variation: Variation;
  /** Resuming a snapshot replaces the test with another one of the same system and workload. */
  test: SystemTest;
  phase: Phase = 'before';
  hadFaults = false;
  /** The number of faults, repairs and exits so far. */
  disruptions = 0;
  readonly excuses = new OutageExcuses();
  /** The nodes that have had disk errors, and may still need a restart. */
  readonly failedDisks = new Set<NodeId>();
  readonly nodes = new Map<NodeId, NodeState>();
  readonly baseline: Baseline;
  readonly holds: Holds;
  /** The nodes that have served one of the final reads. */
  readonly finalReaders = new Set<NodeId>();
  /** Returns the generator that continues the workload after the run. The plan sets it. */
  continueWorkload!: () => Generator;
  readonly lockSuspects: LockSuspects | undefined;
  /** Whether a server has exited without an excuse. */
  hasCrashed = false;
  /** The nodes that keep crashing. */
  readonly crashLoops = new Set<NodeId | undefined>();
  /** Whether a failure has ended the faults early. */
  hasFailed = false;
  /** Whether a monitor has reported that the system is stuck. */
  isStuck = false;
  /** Whether the final reads have failed for the whole bound. */
  isDown = false;
  /** The events of the recovery check, if they show a violation. They are appended to the history, and no further check runs. */
  continuation: readonly Op[] = [];
  /** Adds an event to the history. */
  report: (observation: Observation) => void = () => {};
  /** Receives the operations of the recovery check, which stay out of the history. */
  onAttempt: ((invocation: Op, completion: Op) => void) | undefined;
  private random: RandomStream | undefined;
  private finalReadsFrom: Nanos = Number.POSITIVE_INFINITY;
  private openFaults: Fault[] = [];
  /** When the last fault ended, and the fault-free time before then. */
  private faultFree: { readonly since: Nanos; readonly earlier: Nanos } | undefined;
  private readonly invocations = new Map<Op['process'], Op>();
  private readonly crashes = crashes().online!();

  constructor(test: SystemTest, world: World, variation: Variation) {
    const kinds = new OperationKinds(test);
    this.test = test;
    this.world = world;
    this.variation = variation;
    this.baseline = new Baseline(kinds, variation.duties);
    this.holds = new Holds(kinds);
    if (world.health) this.lockSuspects = new LockSuspects(world.health, () => world.now());
    for (const node of world.nodes)
      this.nodes.set(node, { answeredAt: 0, hasWorked: false, waitingSince: null });
  }

  /** The random numbers of the recovery check. */
  get recoveryRandom(): RandomStream {
    return (this.random ??= randomOf(this.test.spec.seed).fork('recovery'));
  }

  /** The total time since the first event during which no fault was in effect. */
  get faultFreeTime(): Nanos {
    const { since, earlier } = this.faultFree!;
    return this.hasOpenFaults ? earlier : earlier + this.world.now() - since;
  }

  /** When the faults in effect last changed, which at the end of a run is its healing. */
  get healedAt(): Nanos {
    return this.faultFree!.since;
  }

  get hasOpenFaults(): boolean {
    return this.openFaults.length > 0;
  }

  /** Whether healing has begun. */
  get haveFaultsEnded(): boolean {
    return this.phase === 'healing' || this.phase === 'healed';
  }

  /** The nodes that clients connect to, without those that have crashed permanently or may have been removed permanently. */
  get liveNodes(): NodeId[] {
    return this.test.workloadOptions.nodes.filter(this.isLive);
  }

  /** Like `liveNodes`, including the nodes without clients. */
  get liveServers(): NodeId[] {
    return this.world.nodes.filter(this.isLive);
  }

  /** After healing, the clients of a node that may have been removed permanently use another node of its group. */
  readonly reroute = (node: NodeId): NodeId => {
    if (node !== this.excuses.retired || this.phase !== 'healed') return node;
    const group = this.test.topology.find(({ nodes }) => nodes.includes(node));
    return group?.nodes.find(this.isLive) ?? node;
  };

  private readonly isLive = (node: NodeId): boolean =>
    !this.excuses.gone.has(node) && node !== this.excuses.retired;

  /** Whether a fault that is in effect on a node explains a symptom. */
  explains(node: NodeId, symptom: Symptom): boolean {
    return this.openFaults.some(
      (open) => explains(open.kind, symptom) && 'node' in open && open.node === node,
    );
  }

  sleep(time: Nanos): Promise<void> {
    return new Promise((resolve) => this.world.after(time, resolve));
  }

  /** Returns the event that the history will record for an observation, without its index. */
  eventOf(observation: Observation): Op {
    return { ...observation, index: 0, time: this.world.now(), process: 'nemesis', type: 'info' };
  }

  onAttach(report: (observation: Observation) => void): void {
    this.report = report;
  }

  onObservation(observation: Observation): void {
    const { f } = observation;
    if (f === PROGRAM_OUTPUT) return;
    this.hasCrashed ||= this.crashes.observe(this.eventOf(observation)) !== null;
    // A removal must end a probe at once.
    if (f === MEMBER_LEFT || f === MEMBER_UNCONFIRMED || f === MEMBER_RETIRED) this.disrupt();
  }

  onEvent(event: Op): void {
    const { process, type, f, node } = event;
    this.faultFree ??= { since: this.world.now(), earlier: 0 };
    if (process === 'nemesis') {
      this.excuses.observe(event);
      if (f === HEAL) this.phase = type === 'invoke' ? 'healing' : 'healed';
      else if (type === 'invoke') [this.phase, this.hadFaults] = ['faults', true];
      if (f === HEAL && type !== 'invoke')
        this.finalReadsFrom = event.time + this.test.spec.recovery + this.test.spec.settle;
      if (DISRUPTIONS.has(f)) this.disrupt(node);
    } else if (this.test.mustRecover || this.world.health !== undefined) this.noteOperation(event);
  }

  aroundFault(fault: Fault, inject: () => Promise<unknown>): Promise<unknown> {
    const { kind } = fault;
    if (kind === 'maintenance/run') return inject();
    const { topology } = this.test;
    // Only a user's nemesis can ask for this. The checkers would blame the system for the outage.
    if (
      kind === 'process/kill' &&
      fault.forever &&
      hasRoles(topology) &&
      !toleratesLoss(topology, this.excuses.gone)
    )
      throw new Error('the roles do not tolerate this permanent kill');
    // The start of a spared node has no effect.
    const isStart = kind === 'process/start' && !this.lockSuspects?.isSpared(fault.node);
    this.disrupt((isStart || destroys(kind, 'memory')) && 'node' in fault ? fault.node : undefined);
    if (kind in REPAIRS) this.setOpenFaults(this.openFaults.filter((open) => !repairs(fault, open)));
    else if (findFaultDeclaration(kind)?.repair) this.setOpenFaults([...this.openFaults, fault]);
    if (explains(kind, 'disk-errors') && 'node' in fault) this.failedDisks.add(fault.node);
    return inject();
  }

  aroundHealing(heal: () => Promise<unknown>): Promise<unknown> {
    this.disrupt();
    this.setOpenFaults([]);
    return heal();
  }

  /** Records that a node has served a client or a probe. */
  noteAnswer(state: NodeState): void {
    state.answeredAt = this.faultFreeTime;
    state.hasWorked = true;
    state.waitingSince = null;
  }

  private noteOperation(event: Op): void {
    const { process, type, node = '', error, time } = event;
    const state = this.nodes.get(node);
    if (type === 'invoke') {
      this.invocations.set(process, event);
      this.baseline.noteInvocation(event, this.phase);
      if (state !== undefined) state.waitingSince ??= time;
      return;
    }
    const invocation = this.invocations.get(process)!;
    this.invocations.delete(process);
    this.baseline.noteCompletion(invocation, event, this.phase);
    this.holds.note(invocation, event);
    if (type === 'ok' && invocation.time >= this.finalReadsFrom) this.finalReaders.add(invocation.node!);
    if (state === undefined) return;
    const isRejected = type !== 'ok' && error !== 'timeout' && error !== 'no-connection';
    state.rejectedAfter = isRejected ? time - invocation.time : undefined;
    if (!isAnswer(event)) return;
    this.noteAnswer(state);
    this.lockSuspects?.clear(node);
    // If the client has chosen another node, its first target may have received nothing.
    const target = this.nodes.get(invocation.node ?? '');
    if (target !== undefined) target.waitingSince = null;
  }

  private setOpenFaults(faults: Fault[]): void {
    this.faultFree = { since: this.world.now(), earlier: this.faultFreeTime };
    this.openFaults = faults;
  }

  /** Records that every node may need time to recover, and that the node `restarted` has no pending requests. */
  private disrupt(restarted?: NodeId): void {
    this.disruptions++;
    for (const state of this.nodes.values()) state.hasWorked = false;
    const state = this.nodes.get(restarted ?? '');
    if (state === undefined) return;
    this.lockSuspects?.clear(restarted!);
    state.answeredAt = this.faultFreeTime;
    state.waitingSince = null;
  }
}

/** Whether a repair ends a fault. A repair without a node, a grudge or links applies to all. */
function repairs(repair: Fault, fault: Fault): boolean {
  const targetOf = (subject: Fault) => {
    const { node, grudge, links } = subject as { node?: unknown; grudge?: unknown; links?: unknown };
    return JSON.stringify(node ?? grudge ?? links);
  };
  return (
    REPAIRS[repair.kind]!.includes(fault.kind) && (targetOf(repair) ?? targetOf(fault)) === targetOf(fault)
  );
}
