import type { ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { Backend } from '../../../core/function-test/tools/backend.ts';
import { ASYNC_CALL } from '../../node/process/pending-work.ts';
import type { Process } from '../../node/process/process.ts';
import { inputsOf } from '../../servers/run-inputs.ts';
import type { Simulation } from '../../sim/simulation.ts';
import { runStateOf } from '../../traced/kernel/run-state.ts';
import { serverFor } from '../installed-programs/servers.ts';

/** The functions of the backend that do not end the startup. */
const PASSIVE: ReadonlySet<string> = new Set([
  'start',
  'execute',
  'setHostResolver',
  'killsOf',
  'addressOf',
  'validateHostName',
  'outputOf',
  'note',
  'raise',
  'withdraw',
  'blindSpot',
  'verified',
  'misuse',
] satisfies (keyof Backend)[]);

/** The typical CPU time of each unit of work in a warm worker process, in ms. Measured times would differ between runs. */
const COST = { systemCall: 0.2, sourceFile: 0.5, sourceByte: 0.000_1 } as const;

/** The part of a startup that seeds can share. It ends with the last program that began to listen. */
export interface SharablePart {
  /** The number of `start` and `run` calls. */
  readonly calls: number;
  /** The estimated CPU time, in ms. */
  readonly cost: number;
}

export interface StartupOptions {
  /** The startup ends after this many calls at the latest. */
  readonly maxCalls?: number;
  /** Called when the last of `maxCalls` calls has completed. The startup ends in a later event at the same virtual time. */
  readonly onLastCall?: (() => void) | undefined;
  /** Called when the startup ends, before the action that ends it has any effect. */
  onEnd(sharable: SharablePart): void;
}

/**
 * Watches the startup of a function test: its initial calls of `start` and `run`, each awaited before the next. The startup
 * ends as soon as the test does anything else, such as sending a request, setting a timer or drawing a random number. It also
 * ends before a second instance of a program, which may race with the first.
 *
 * Without `maxCalls`, watching does not change the run.
 */
export class Startup {
  isOver = false;
  private readonly sim: Simulation;
  private readonly options: StartupOptions;
  private readonly started = new Set<string>();
  private calls = 0;
  private isCallPending = false;
  private sharable: SharablePart = { calls: 0, cost: 0 };

  constructor(sim: Simulation, options: StartupOptions) {
    this.sim = sim;
    this.options = options;
  }

  end(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.options.onEnd(this.sharable);
  }

  /** Returns a backend whose other tools end the startup. */
  watchTools(backend: Backend): Backend {
    if (this.isOver) return backend;
    const watched = Object.entries(backend).map(([name, tool]) => {
      if (typeof tool !== 'function' || PASSIVE.has(name)) return [name, tool];
      const endAndCall = (...args: readonly unknown[]) => {
        this.end();
        return tool(...args);
      };
      return [name, endAndCall];
    });
    return Object.fromEntries(watched);
  }

  /** Ends the startup before the test's process draws a random number. */
  watchRandomness(tester: Process): void {
    tester.random.beforeNextDraw(() => this.end());
  }

  /** Ends the startup once the test's function waits for anything but one call of `start` or `run`. */
  watchWaits(tester: Process, pendingWork: () => readonly string[]): void {
    // Load the implementation of `fetch` in the shared part. It would otherwise take a tenth of each short run from a snapshot.
    if (this.options.maxCalls !== undefined) void tester.realm.global.Headers;
    tester.onEventEnd = () => {
      if (!this.isCallPending || pendingWork().some((kind) => kind !== ASYNC_CALL)) this.end();
      if (this.isOver) tester.onEventEnd = null;
    };
  }

  /** Registers a call of `start`. Returns the callback to use in place of `done`. */
  onStart<T>(
    { file, args, folder }: ProgramToStart,
    isListening: () => boolean,
    done: (result: T) => void,
  ): (result: T) => void {
    const program = JSON.stringify([file, args, folder]);
    if (this.started.has(program) && serverFor({ file, args }) === undefined) this.end();
    this.started.add(program);
    return this.onCall(isListening, done);
  }

  /** Registers a call of `run`. Returns the callback to use in place of `done`. */
  onRun<T>(done: (result: T) => void): (result: T) => void {
    return this.onCall(() => false, done);
  }

  private onCall<T>(isListening: () => boolean, done: (result: T) => void): (result: T) => void {
    if (this.isCallPending) this.end();
    if (this.isOver) return done;
    this.isCallPending = true;
    return (result) => {
      if (this.isOver) return done(result);
      this.calls++;
      if (isListening()) this.sharable = { calls: this.calls, cost: this.cost };
      if (this.calls === this.options.maxCalls) return this.endInNextEvent(() => done(result));
      this.isCallPending = false;
      done(result);
    };
  }

  /** Returns to the main loop first, because a snapshot can only be taken there. */
  private endInNextEvent(resume: () => void): void {
    const { sim } = this;
    sim.needsMainLoop = true;
    sim.at(sim.now, () => {
      this.end();
      resume();
    });
    this.options.onLastCall?.();
  }

  private get cost(): number {
    const { sourceFiles, sourceBytes } = inputsOf(this.sim);
    const { systemCalls } = runStateOf(this.sim);
    return systemCalls * COST.systemCall + sourceFiles * COST.sourceFile + sourceBytes * COST.sourceByte;
  }
}
