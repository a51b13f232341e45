import {
  type ObservedCall as CurrentCall,
  type Label,
  NO_RESPONSE,
  type Observation,
  type Response,
} from '../../../../../../checkers/serial/outcome.ts';
import type { Fault } from '../../../../../core/faults/fault.ts';
import type { TestOperation, Trial } from '../../../../../core/world/interleaving.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../../../../../core/world/nanos.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import { sleep } from '../connection.ts';
import type { Sender } from '../sender.ts';
import type { CallWatch, PendingCall } from './call-watch.ts';

/** A call as release 0.5.0 recorded it. */
type ObservedCall = Omit<CurrentCall, 'pattern' | 'reads' | 'writes' | 'locks'>;

/** The unit by which variants shift their clocks. It is no whole number of seconds, so that rounded times differ too. */
const SHIFT: Nanos = 1_370 * MILLISECOND;

/** An operation that takes this much longer than it did in the test is blocked, probably by a lock of the delayed operation. */
const BLOCKED_AFTER: Nanos = 500 * MILLISECOND;

/** The further time for the lock of an interrupted operation to expire, if it blocks the retry. */
const LOCK_EXPIRY: Nanos = 5 * MINUTE;

/** Locked, Too Many Requests and Service Unavailable. */
const BUSY_STATUSES: readonly (number | undefined)[] = [423, 429, 503];

/** The most calls that an outcome lists. */
const MAX_CALLS = 1_000;

export interface TrialOptions {
  readonly sim: Simulation;
  readonly watch: CallWatch;
  readonly sender: Sender;
  readonly tester: object;
  readonly operations: Readonly<Record<Label, TestOperation>>;
  inject(fault: Fault): unknown;
  /** Starts a host's programs again, and waits until they are ready. Returns false if they were still running. */
  restart(host: string): Promise<boolean>;
  /** Observes the state. */
  observe(): Promise<Omit<Observation, 'responses'>>;
}

/** Performs the operations of one trial, and delays or interrupts their calls. */
export class LegacyTrial {
  readonly calls: ObservedCall[] = [];
  private readonly trial: Trial;
  private readonly options: TrialOptions;
  private began: Nanos = 0;
  /** The operations in progress, without one that is being delayed. */
  private readonly running = new Set<Label>();
  /** The operation that last used each connection. */
  private readonly users = new Map<object | undefined, Label>();
  private hasEnded = false;

  constructor(trial: Trial, options: TrialOptions) {
    this.trial = trial;
    this.options = options;
  }

  async perform(): Promise<Observation[]> {
    const { sim, watch, observe } = this.options;
    const { kind, variant = 0, settle } = this.trial;
    await sleep(sim, variant * SHIFT);
    this.began = sim.now;
    const results = await (kind === 'serial'
      ? this.inOrder()
      : kind === 'random'
        ? this.atRandom()
        : kind === 'hold'
          ? this.withDelay()
          : this.interrupted());
    for (const label of ['A', 'B'] as const) results[label]?.keep();
    watch.onCall = undefined;
    const responses = Object.fromEntries(
      Object.entries(results).map(([label, one]) => [label, one.response]),
    );
    const first = { responses, ...(await observe()) };
    if (this.trial.with !== undefined) return [first];
    const retry = await this.retry();
    retry.keep();
    await sleep(sim, settle);
    return [first, { responses: { A: retry.response }, ...(await observe()) }];
  }

  private async retry(): Promise<Result> {
    const { sim, sender, operations } = this.options;
    const result = await sender.send(operations.A);
    const { status, error } = result.response;
    if (error !== NO_RESPONSE && !BUSY_STATUSES.includes(status)) return result;
    await sleep(sim, LOCK_EXPIRY);
    return sender.send(operations.A);
  }

  private async inOrder(): Promise<Results> {
    const { sim, watch, inject, restart } = this.options;
    const { order, variant = 0, restarts } = this.trial;
    const results: Results = {};
    watch.onCall = (call) => this.note(call);
    for (const label of order as Iterable<Label>) {
      results[label] = await this.send(label);
      // Some runs leave no pause, so that an operation may also overlap with the background work of the previous one.
      await sleep(sim, (variant % 2) * SHIFT);
    }
    await this.settle();
    if (restarts === undefined) return results;
    inject({ kind: 'process/kill', node: restarts });
    await restart(restarts);
    await sleep(sim, SECOND);
    return results;
  }

  private async withDelay(): Promise<Results> {
    const { sim, operations } = this.options;
    const [first, second] = [...this.trial.order] as [Label, Label];
    const held = new Promise<(() => void) | undefined>((resolve) =>
      this.atCall((call) => {
        const release = call.hold();
        const noted = this.note(call, release && 'held');
        if (release !== undefined) this.running.delete(first);
        sim.unsettled = true;
        resolve(
          release &&
            (() => {
              this.running.add(first);
              this.calls.push({ ...noted, time: sim.now - this.began, disturbance: 'released' });
              release(true);
            }),
        );
      }),
    );
    const firstResult = this.send(first);
    const release = await Promise.race([held, firstResult.then(() => undefined)]);
    const secondResult = this.send(second);
    await Promise.race([secondResult, sleep(sim, BLOCKED_AFTER + 2 * operations[second].duration)]);
    release?.();
    const results = { [first]: await firstResult, [second]: await secondResult };
    await this.settle();
    return results;
  }

  private async atRandom(): Promise<Results> {
    const { sim, watch, operations } = this.options;
    const random = sim.random.fork('interleaving');
    const [first, second] = [...this.trial.order] as [Label, Label];
    const { duration } = operations[first];
    watch.onCall = (call) => {
      const release = this.hasEnded || random.chance(2 / 3) ? undefined : call.hold();
      if (release === undefined) return void this.note(call);
      sim.at(sim.now + random.int(Math.min(duration, BLOCKED_AFTER) + 1), () => {
        this.note(call);
        release(true);
      });
    };
    const firstResult = this.send(first);
    if ((this.trial.variant ?? 0) > 0) await sleep(sim, (random.float() * duration) / 2);
    const [secondResult] = await Promise.all([this.send(second), firstResult]);
    const results = { [first]: await firstResult, [second]: secondResult };
    await this.settle();
    return results;
  }

  private async interrupted(): Promise<Results> {
    const { sim, tester, inject, restart } = this.options;
    const { kind } = this.trial;
    let restarted: Promise<boolean> | undefined;
    this.atCall((call) => {
      const node = call.from;
      if (kind === 'kill' && call.owner === tester) return void this.note(call);
      this.note(call, kind as ObservedCall['disturbance']);
      const release = kind === 'kill' ? call.hold() : undefined;
      if (kind === 'lost-response') call.loseResponse();
      else if (kind === 'failed-call') call.fail();
      if (kind !== 'kill' && call.to !== 'disk') return;
      sim.machines.afterCall(() => {
        // Recording the disk error lets the ledger excuse a program that stops because of it.
        if (kind !== 'kill') inject({ kind: 'disk/eio', node, probability: 1 });
        inject({ kind: kind === 'kill' ? 'process/kill' : 'disk/heal', node });
        release?.(false);
        restarted = sleep(sim, SECOND).then(() => restart(node));
      });
    });
    const results = { A: await this.send('A') };
    await this.settle();
    // The call may belong to background work that began late.
    const hasExited = restarted !== undefined && (await restarted) && kind !== 'kill';
    const struckAt = this.calls.find(({ disturbance }) => disturbance !== undefined);
    if (hasExited) this.calls[this.calls.indexOf(struckAt!)] = { ...struckAt!, hasExited };
    if (struckAt?.isLate) await sleep(sim, struckAt.time);
    return results;
  }

  private async send(label: Label): Promise<Result> {
    this.running.add(label);
    const result = await this.options.sender.send(this.options.operations[label]);
    this.running.delete(label);
    return result;
  }

  private settle(): Promise<void> {
    this.hasEnded = true;
    return sleep(this.options.sim, this.trial.settle);
  }

  /** Passes the trial's call to `disturb`, and notes all others. */
  private atCall(disturb: (call: PendingCall) => void): void {
    let remaining = this.trial.call ?? 0;
    this.options.watch.onCall = (call) => (--remaining === 0 ? disturb(call) : this.note(call));
  }

  private note(call: PendingCall, disturbance?: ObservedCall['disturbance']): ObservedCall {
    const { from, to, text, effect, isShared, channel, owner } = call;
    const [only] = this.running.size === 1 ? this.running : [];
    if (only !== undefined) this.users.set(channel, only);
    const isTraceable = this.running.size > 1 && channel !== undefined && !isShared;
    const noted: ObservedCall = {
      ...{ by: isTraceable ? this.users.get(channel) : only, from, to, text, effect, isShared, disturbance },
      time: this.options.sim.now - this.began,
      ...(this.hasEnded && { isLate: true }),
      ...(owner === this.options.tester && { isFromTest: true }),
    };
    if (this.calls.length < MAX_CALLS || disturbance !== undefined) this.calls.push(noted);
    return noted;
  }
}

interface Result {
  readonly response: Response;
  keep(): void;
}

type Results = Partial<Record<Label, Result>>;
