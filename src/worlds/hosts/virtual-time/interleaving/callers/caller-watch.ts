import { DISK, THREAD_POOL } from '../../../../../../checkers/serial/outcome.ts';
import type { CallOrigin } from '../../../../../core/world/interleaving.ts';
import type { Nanos } from '../../../../../core/world/nanos.ts';
import { pathsOf } from '../../../../node/files/program-paths.ts';
import type { HostListener } from '../../../../node/machine/host.ts';
import type { Process } from '../../../../node/process/process.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import type { PendingCall } from '../pending-call.ts';
import { trackCallers } from './node-tracker.ts';
import { CALLER_FIELD, type CallerKind, type CallerMessage, withPreloads } from './preloads.ts';

/** The code that is making a call. */
interface Caller {
  readonly kind: CallerKind;
  stack: string;
  /** Set once it has made a call, to the connection of that call. */
  claim?: { readonly channel: object | undefined };
}

interface Observed {
  readonly caller: Caller | undefined;
  readonly began: Nanos;
  ended?: Nanos;
}

/** Finds the stack and the duration of each call of a trial. It changes the programs, so it is used only in a run that is not stored. */
export class CallerWatch {
  private readonly sim: Simulation;
  private readonly observed = new Map<PendingCall, Observed>();
  /** The callers by their IDs, for each simulated process and each host with traced programs. */
  private readonly callers = new Map<unknown, { all: Map<string, Caller>; active: Set<Caller> }>();
  private readonly currentStacks = new Map<object | null, () => string>();
  private processes: readonly Process[] = [];
  private calls: readonly PendingCall[] = [];

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** One entry for each call of the trial's outcome. */
  get origins(): CallOrigin[] {
    const paths = pathsOf(this.sim);
    return this.calls.map((call) => {
      const { caller, began, ended } = this.observed.get(call)!;
      return {
        stack: paths.realIn(caller?.stack ?? ''),
        isTraced: !this.currentStacks.has(call.owner),
        ...(ended !== undefined && { duration: ended - began }),
      };
    });
  }

  /** Makes the traced programs report their stacks. Call it before the first one starts. */
  instrumentTracedPrograms(): void {
    this.sim.instrument = withPreloads;
  }

  /** Receives each simulated process and thread, including the children of commands. */
  onProcess(process: Process): void {
    this.processes = [...this.processes.filter(({ alive }) => alive), process];
  }

  /** Begins to track the simulated processes. */
  begin(): void {
    for (const process of this.processes) this.track(process);
  }

  /** Call it in the middle of the call. */
  onCall(call: PendingCall): void {
    const { sim } = this;
    const observed: Observed = { caller: this.callerOf(call), began: sim.now };
    this.observed.set(call, observed);
    call.onResult = () => void (observed.ended = sim.now);
  }

  end(calls: readonly PendingCall[]): void {
    this.calls = calls;
  }

  /** Takes the trackers' messages out of the lines that programs write for their test. */
  filterLines(listener: HostListener): HostListener {
    return {
      ...listener,
      onLine: (host, running, line) => {
        if (line.startsWith(`{"${CALLER_FIELD}":`)) this.onMessage(host.name, JSON.parse(line)[CALLER_FIELD]);
        else listener.onLine?.(host, running, line);
      },
    };
  }

  private track(process: Process): void {
    process.enter(() => {
      const { requireBuiltin, global } = process.realm;
      const realm = {
        hooks: requireBuiltin!('async_hooks'),
        Socket: requireBuiltin!('net').Socket,
        Error: global.Error,
      };
      const currentStack = trackCallers(realm, {
        begin: (id, stack) => this.onMessage(process, ['begin', String(id), 'socket', stack]),
        end: (id) => this.onMessage(process, ['end', String(id)]),
        correct: (id, stack) => this.onMessage(process, ['correct', String(id), stack]),
      });
      this.currentStacks.set(process, currentStack);
    });
  }

  private onMessage(sender: unknown, message: CallerMessage): void {
    if (!this.callers.has(sender)) this.callers.set(sender, { all: new Map(), active: new Set() });
    const { all, active } = this.callers.get(sender)!;
    const [, id] = message;
    const caller = all.get(id);
    if (message[0] === 'correct' && caller) caller.stack = message[2];
    else if (caller) active.delete(caller);
    if (message[0] !== 'begin') return;
    all.set(id, { kind: message[2], stack: message[3] });
    active.add(all.get(id)!);
  }

  /** Returns undefined if several threads may have made the call. */
  private callerOf({ source: { from, to, owner, channel }, data }: PendingCall): Caller | undefined {
    const isSocket = to !== DISK && to !== THREAD_POOL;
    const currentStack = this.currentStacks.get(owner);
    if (currentStack !== undefined && !isSocket) return { kind: 'file', stack: currentStack() };
    const isTransaction = to === DISK && data.pattern.startsWith('transaction ');
    const kinds = isSocket ? ['socket', 'database'] : [isTransaction ? 'database' : 'file'];
    const candidates = [...(this.callers.get(currentStack ? owner : from)?.active ?? [])].filter(
      ({ kind, claim }) =>
        kinds.includes(kind) && (claim === undefined || (isSocket && claim.channel === channel)),
    );
    if (candidates.length !== 1) return undefined;
    candidates[0]!.claim = { channel };
    return candidates[0];
  }
}
