import { outside } from '../../../core/determinism/thread-state.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { filesForWebAssembly } from '../bindings/fs/for-web-assembly.ts';
import { bindingFor } from '../bindings/index.ts';
import type { Handle, OutputStream, Owner } from '../bindings/owner.ts';
import { unsupportedFeatureError } from '../bindings/unsupported.ts';
import { turnHost } from '../machine/host-turns.ts';
import type { Kernel } from '../machine/kernel.ts';
import { type ModuleHooks, Modules } from '../modules/modules.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import { bootRealm, type Realm } from '../realm/realm.ts';
import { atomicsOf } from '../threads/shared-memory.ts';
import { type Thread, ThreadGroup, type ThreadToRun } from '../threads/thread-group.ts';
import { AsyncContext } from './async-context.ts';
import { ProcessClock } from './clock.ts';
import { isRunning, type Runner, runAs, setHooks } from './current-process.ts';
import { ProcessEndedError } from './ended.ts';
import { EventLoop } from './event-loop.ts';
import { emitExit } from './exit-event.ts';
import { describeFatal, handlesUncaught } from './fatal-error.ts';
import { Interruption } from './interruption.ts';
import { formatStack, withoutSimulator, withoutSuspendedFrames } from './own-frames.ts';
import type { ProcessEnd, ProcessListener, ProcessObserver } from './process-end.ts';
import { processFields } from './process-fields.ts';
import type { ProgramToRun } from './program.ts';
import { runProgram } from './run-program.ts';
import { effectOf } from './signals.ts';
import { UnsupportedFeatures } from './unsupported-features.ts';
import { Waits } from './waits.ts';

/** If an event takes longer than this in virtual time, later events wait until the process is done. */
const BUSY_THRESHOLD: Nanos = 1_000_000;

/** Exit code of a process whose `uncaughtException` handler itself threw. */
const HANDLER_FAILED = 7;

/**
 * A simulated Node.js process, or one of its threads. It has a realm (a V8 context) with Node's own JavaScript library,
 * whose C++ bindings are replaced by simulated ones. Every event of the simulation goes through `enter`, which runs a
 * callback and then all resulting ticks and microtasks.
 */
export class Process implements Owner, Runner {
  readonly kernel: Kernel;
  readonly random: RandomStream;
  readonly pid: number;
  readonly clock: ProcessClock;
  readonly loop: EventLoop;
  readonly async: AsyncContext;
  readonly handles = new Set<Handle>();
  readonly realm: Realm;
  readonly modules: Modules;
  readonly program: ProgramToRun;
  readonly group: ThreadGroup;
  promiseHooks: readonly Untyped[] | null = null;
  alive = true;
  /** Returns the machine on whose behalf the code is running, if that is not the process's own. */
  elsewhere: (() => Kernel | undefined) | null = null;
  /** Called after each event, when the resulting ticks and microtasks have run. */
  onEventEnd: (() => void) | null = null;
  watchHostCrash: Owner['watchHostCrash'];
  /** The function of Node's library that formats stacks. */
  private stackDescriber: Untyped;
  private readonly listener: ProcessListener;
  private readonly bindings: Binding[] = [];
  private defersToHost = false;
  hasBegun = false;
  private readonly interruption = new Interruption();
  private readonly waits: Waits;
  /** Number of pending requests, which keep the process alive. */
  private pending = 0;
  /** Whether a fault or a signal has paused the process. */
  isStopped = false;
  /** Whether the process is still working on the previous event. */
  private busy = false;
  private backlog: (() => void)[] = [];
  readonly refusals: UnsupportedFeatures;
  private readonly observer: ProcessObserver<Process> | undefined;

  constructor(
    kernel: Kernel,
    pid: number,
    program: ProgramToRun,
    listener: ProcessListener,
    observer?: ProcessObserver<Process>,
  ) {
    this.observer = observer;
    this.kernel = kernel;
    this.pid = pid;
    this.refusals = new UnsupportedFeatures(listener, kernel, program.file);
    this.listener = this.refusals.listener;
    this.program = program;
    const { thread } = program;
    this.group = thread?.group ?? new ThreadGroup(program.cwd, (feature) => this.refuse(feature));
    this.random = kernel.random.fork(`process/${pid}${thread === undefined ? '' : `/thread/${thread.id}`}`);
    this.waits = new Waits(this);
    this.clock = new ProcessClock(kernel, () => isRunning(this));
    this.modules = new Modules(() => this.realm, kernel.files);
    this.loop = new EventLoop(this);
    this.async = new AsyncContext((act) => this.enter(act));
    const owner = this;
    this.realm = outside(() =>
      bootRealm({
        name: kernel.name,
        program: program.file,
        isThread: thread !== undefined,
        atomics: atomicsOf(owner),
        clocks: { now: () => Math.floor(owner.clock.wall(owner.here)), random: () => owner.random.float() },
        files: filesForWebAssembly(owner),
        process: processFields(program, pid),
        binding(name, realm) {
          Object.assign(owner, { realm });
          if (name === 'spawn_sync') owner.waits.expectBlocking();
          const binding = bindingFor(name, owner);
          owner.bindings.push(binding);
          return binding;
        },
      }),
    );
    this.async.begin(this.realm);
  }

  /** Runs the process's program. */
  start(): void {
    this.observer?.onStart?.(this);
    this.hasBegun = true;
    this.enter(() => runProgram(this.realm, this.modules, this.program, () => this.listener.onLoaded()));
  }

  startThread(thread: ThreadToRun, program: ProgramToRun, ended: (code: number) => void): Thread {
    this.waits.expectBlocking();
    const process = new Process(
      this.kernel,
      this.pid,
      { ...program, thread },
      { ...this.listener, onLoaded() {}, onExit: ({ code }) => ended(code) },
      this.observer,
    );
    this.group.threads.add(process);
    if (this.isStopped) process.pause();
    process.start();
    return process;
  }

  get here(): Kernel {
    return this.elsewhere?.() ?? this.kernel;
  }

  get host(): string {
    return this.here.name;
  }

  enter<T>(act: () => T): T | undefined {
    if (!this.alive) return undefined;
    // Native code can call back while the process is already running.
    if (isRunning(this)) return act();
    if (this.isStopped || this.busy || this.waits.mustWait(() => this.runBacklog())) {
      this.backlog.push(() => this.enter(act));
      return undefined;
    }
    let result: T | undefined;
    const work = () => {
      try {
        result = act();
      } catch (error) {
        this.fail(error);
      }
      this.loop.settle(() => this.modules.settle());
      this.refusals.settle();
      this.endIfIdle();
    };
    runAs(this, () => this.interruption.run(work));
    this.waits.settle();
    this.clock.endEvent();
    this.onEventEnd?.();
    if (this.defersToHost) turnHost(this.kernel.turns);
    if (this.alive && this.clock.busyUntil > this.kernel.now + BUSY_THRESHOLD)
      this.workUntil(this.clock.busyUntil);
    else if (this.backlog.length > 0) this.runBacklog();
    return result;
  }

  later(delay: Nanos, act: () => void): void {
    this.pending++;
    this.kernel.at(this.kernel.now + delay, () =>
      this.enter(() => {
        this.pending--;
        act();
      }),
    );
  }

  wait(done?: Nanos): void {
    if (this.hasBegun) this.waits.forFiles(done);
  }

  block(call: string, isOver: () => boolean): void {
    if (!this.alive) this.interruption.leave();
    this.waits.block(call, isOver);
  }

  deferToHost(): void {
    this.defersToHost = true;
  }

  listening(): void {
    this.listener.onListening();
  }

  refused(feature: string | null, isMissed?: () => boolean): void {
    this.refusals.add(feature, isMissed);
  }

  fail(error: unknown, isRejection = false): void {
    if (error instanceof ProcessEndedError || !this.alive || this.watchHostCrash?.()?.()) return;
    const on = this.here.name;
    let uncaught = error;
    let code: number | undefined;
    this.observer?.onUncaught(this, error, !handlesUncaught(this.realm));
    try {
      if (this.realm.process._fatalException(error, isRejection) === true) return;
    } catch (handlerError) {
      if (handlerError instanceof ProcessEndedError) return;
      uncaught = handlerError;
      code = HANDLER_FAILED;
    }
    if (!this.alive) return;
    const { text, how } = describeFatal(this, uncaught, isRejection);
    this.print('stderr', `${text}\n`);
    // An `exit` listener may have changed the exit code.
    this.end({ code: code ?? (Number(this.realm.process.exitCode) || 1), error: uncaught, how, on });
  }

  /** Ends the process with an uncatchable error. Used when an unsupported feature is detected only after the call has begun. */
  private refuse(feature: string): void {
    const error = outside(() => unsupportedFeatureError(this, feature));
    error.stack = withoutSuspendedFrames(String(error.stack));
    this.print('stderr', `${error.message}\n`);
    this.end({ code: 1, error });
  }

  exit(code: number): never {
    this.end({ code });
    return this.interruption.leave();
  }

  /** Receives a signal from a process on this machine, possibly itself. */
  receive(signal: number): void {
    const { handlers, effect } = effectOf(signal, this.handles);
    if (effect === 'continues') this.resume();
    for (const handler of handlers) this.later(0, () => handler.onsignal?.(signal));
    const isSelf = isRunning(this);
    if (effect === 'stops') {
      this.pause();
      if (isSelf) this.block('a stop signal', () => true);
    } else if (effect === 'ends') {
      this.end({ code: 128 + signal, signal });
      if (isSelf) throw new ProcessEndedError();
    }
  }

  print(stream: OutputStream, text: string, exact?: string): void {
    this.listener.onOutput(stream, text, exact);
  }

  onRejection(type: number, promise: unknown, reason: unknown): void {
    if (this.alive && !this.modules.ownsRejection(reason)) this.loop.onRejection(type, promise, reason);
  }

  get moduleHooks(): ModuleHooks {
    return this.modules.hooks!;
  }

  describeStack(global: unknown, error: unknown, trace: readonly NodeJS.CallSite[]): unknown {
    // Code that is still unwinding after the process has ended can also read a stack.
    const { stackTraceLimit } = this.alive ? this.realm.global.Error : Error;
    const frames = withoutSimulator(trace, stackTraceLimit, this.kernel.files.paths);
    const stack = formatStack(this.stackDescriber, global, error, frames);
    this.observer?.onStack?.(this, error, stack);
    return stack;
  }

  setStackDescriber(describer: Untyped): void {
    this.stackDescriber = describer;
  }

  setPromiseHooks(hooks: readonly Untyped[]): void {
    this.promiseHooks = hooks.some((hook) => hook !== undefined) ? hooks : null;
    if (isRunning(this)) setHooks(this);
  }

  /** Whether requests are pending, or the process cannot currently handle events. */
  get isPending(): boolean {
    return this.pending > 0 || this.isStopped || this.busy || this.waits.isInCall;
  }

  pause(): void {
    this.isStopped = true;
    this.forThreads((thread) => thread.pause());
  }

  resume(): void {
    this.isStopped = false;
    this.runBacklog();
    this.forThreads((thread) => thread.resume());
  }

  /** Re-arms its timers after the rate of the machine's clock has changed. */
  retime(): void {
    this.loop.retime();
    this.forThreads((thread) => thread.retime());
  }

  /** Calls `act` for each worker thread, if this is the main thread. */
  private forThreads(act: (thread: Thread) => void): void {
    if (this.program.thread === undefined) for (const thread of [...this.group.threads]) act(thread);
  }

  /** Ends the process immediately, as SIGKILL does, and closes its sockets and files. */
  kill(): void {
    if (!this.alive) return;
    this.alive = false;
    this.forThreads((thread) => thread.kill());
    this.group.threads.delete(this);
    this.loop.cancel();
    for (const handle of this.handles) handle.abandon();
    this.handles.clear();
    this.backlog = [];
    // Disable the bindings, so that remaining code (`catch`, `finally`) cannot reach the machine.
    const throwEnded = () => this.interruption.leave();
    for (const binding of this.bindings)
      for (const name of Object.keys(binding))
        if (typeof binding[name] === 'function' && !/^[A-Z]/.test(name)) binding[name] = throwEnded;
    this.bindings.length = 0;
    this.modules.close();
    this.async.end();
    Object.assign(this, { realm: undefined });
    this.observer?.onGone?.(this);
  }

  /** Closes the handles that the process opened on behalf of another machine, after a fault killed that machine. */
  lose(machine: Kernel): void {
    for (const handle of [...this.handles]) handle.lose?.(machine);
  }

  private end(end: ProcessEnd): void {
    if (!this.alive) return;
    this.kill();
    try {
      this.listener.onExit(end);
    } catch (error) {
      // Rethrow in a later event. Here it would be mistaken for an error of the program.
      this.kernel.at(this.kernel.now, () => {
        throw error;
      });
    }
  }

  /** Ends the process once nothing keeps its event loop alive, after `beforeExit`. */
  private endIfIdle(): void {
    if (this.hasWork()) return;
    this.catchingErrors(() => this.realm.process.emit('beforeExit', this.realm.process.exitCode ?? 0));
    this.loop.settle(() => this.modules.settle());
    if (this.hasWork()) return;
    const { isUnfinished } = this.modules;
    if (isUnfinished)
      this.print('stderr', `Warning: Detected unsettled top-level await in ${this.program.file}\n`);
    this.catchingErrors(() => emitExit(this.realm.process, isUnfinished));
    // Microtasks of `exit` listeners still run; ticks and timers do not.
    this.loop.settle(() => this.modules.settle());
    if (this.alive) this.end({ code: Number(this.realm.process.exitCode ?? 0) });
  }

  private catchingErrors(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.fail(error);
    }
  }

  private hasWork(): boolean {
    if (!this.alive || this.pending > 0 || this.loop.keepsAlive) return true;
    for (const handle of this.handles) if (handle.keepsAlive) return true;
    return false;
  }

  private workUntil(time: Nanos): void {
    this.busy = true;
    this.kernel.at(time, () => {
      this.busy = false;
      this.runBacklog();
    });
  }

  private runBacklog(): void {
    if (this.isStopped || this.busy) return;
    const { backlog, kernel } = this;
    this.backlog = [];
    for (const act of backlog) kernel.at(kernel.now, act);
  }
}
