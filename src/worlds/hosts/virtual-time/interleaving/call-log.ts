import type { Label, ObservedCall } from '../../../../../checkers/serial/outcome.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { PendingCall } from './pending-call.ts';

/** The most calls that an outcome lists, while its operations run and afterwards. */
const MAX_CALLS = 2_000;
const MAX_LATE_CALLS = 300;

/** The facts that a trial adds to a call. */
export type CallNote = {
  -readonly [Field in keyof Omit<ObservedCall, keyof PendingCall['data']>]: ObservedCall[Field];
};

/** Lists the calls of a trial, and attributes them to its operations. */
export class CallLog {
  /** The operations in progress, without one that is being delayed. */
  readonly running = new Set<Label>();
  /** Set once all operations have ended. */
  hasEnded = false;
  /** Whether a call comes from a process that also runs the test, and so cannot be killed. */
  readonly isFromTest: (call: PendingCall) => boolean;
  private readonly sim: Simulation;
  private readonly began: Nanos;
  private readonly entries: { readonly call: PendingCall; readonly note: CallNote }[] = [];
  /** The operation that last used each connection. */
  private readonly users = new Map<object | undefined, Label>();
  /** How often each call has been made after the operations. */
  private readonly lateCounts = new Map<string, number>();
  private lateCalls = 0;

  constructor(sim: Simulation, isFromTest: CallLog['isFromTest']) {
    this.sim = sim;
    this.isFromTest = isFromTest;
    this.began = sim.now;
  }

  get calls(): ObservedCall[] {
    return this.entries.map(({ call, note }) => ({ ...call.data, ...note }));
  }

  /** The objects behind `calls`. */
  get pendingCalls(): PendingCall[] {
    return this.entries.map(({ call }) => call);
  }

  /** The time since the operations began. */
  get time(): Nanos {
    return this.sim.now - this.began;
  }

  add(call: PendingCall, fields: Partial<CallNote> = {}): CallNote {
    const { running, users } = this;
    const { channel, isShared, isSynchronous } = call.source;
    const [only] = running.size === 1 ? running : [];
    if (only !== undefined) users.set(channel, only);
    const isTraceable = running.size > 1 && channel !== undefined && !isShared;
    const note: CallNote = {
      by: isTraceable ? users.get(channel) : only,
      time: this.time,
      ...(isShared && { isShared }),
      ...(isSynchronous && { isSynchronous }),
      ...(this.hasEnded && { isLate: true }),
      ...(this.isFromTest(call) && { isFromTest: true }),
      ...fields,
    };
    if (note.disturbance !== undefined || this.hasRoomFor(call)) this.entries.push({ call, note });
    return note;
  }

  /** A poller repeats its calls all the time, and must not crowd out a rare job. */
  private hasRoomFor(call: PendingCall): boolean {
    if (!this.hasEnded) return this.entries.length < MAX_CALLS;
    const { pattern } = call.data;
    const count = (this.lateCounts.get(pattern) ?? 0) + 1;
    this.lateCounts.set(pattern, count);
    return (count <= 3 || this.lateCalls < MAX_LATE_CALLS) && ++this.lateCalls < MAX_CALLS;
  }
}
