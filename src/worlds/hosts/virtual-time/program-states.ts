import { basename } from 'node:path';
import { explained } from '../../../../checkers/any-run/explained.ts';
import { BEFORE_READY, KILLED_WITH, NOT_READY } from '../../../../histories/recorded-texts.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Done } from '../../../core/function-test/tools/backend.ts';
import type { Servers } from '../../../core/spec/outcome.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { filesOf } from '../../node/bindings/fs/process-files.ts';
import type { Host, HostListener, Running } from '../../node/machine/host.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
import { exitCodeText, refusalsText } from '../../servers/unexpected-exit.ts';
import type { Simulation } from '../../sim/simulation.ts';
import { serverFor } from '../installed-programs/servers.ts';
import { Commands } from './commands.ts';
import type { StartedServer } from './launcher.ts';
import { serverText } from './server-text.ts';

/** A program that has finished loading but does not listen counts as ready after this time. */
const LISTENS_WITHIN: Nanos = SECOND;

/**
 * A program that never finishes loading, such as a worker with a top-level polling loop, counts as ready after this
 * time.
 */
const LOADS_WITHIN: Nanos = 5 * SECOND;

/** The longest extension of these times for a program that keeps reading files. */
const MAX_READING: Nanos = 60 * SECOND;

export interface ProgramListener
  extends Pick<
    HostListener,
    'observer' | 'onOutput' | 'onLine' | 'onRefused' | 'onChildCrash' | 'onKilled' | 'onRestart'
  > {
  /** `isAwaited` means that the test was waiting for the program, and receives the error. */
  onEnd(host: Host, running: Running, end: ProcessEnd, isAwaited: boolean): void;
}

/** Tracks which programs of a run are starting, ready or ended, and calls back the code that waits for them. */
export class ProgramStates {
  readonly commands = new Commands();
  private readonly sim: Simulation;
  private readonly runningOn: (host: Host) => readonly Running[];
  /** Callbacks for programs that are not ready yet. */
  private readonly waiting = new Map<Running, Done>();
  /** Programs that have been ready at least once. */
  private readonly everReady = new WeakSet<Running>();
  private readonly listening = new WeakSet<Running>();
  /** Until when a starting program counts as reading files. It then has `LISTENS_WITHIN` to listen. */
  private readonly readingUntil = new WeakMap<Running, Nanos>();
  /** Why each program ended, keyed by host and file; null for exit code 0. */
  private readonly ends = new Map<NodeId, Map<string, string | null>>();
  /** For each host, the binaries or emulators that ran for the servers that the test started by name. */
  private readonly startedServers = new Map<NodeId, Set<StartedServer>>();

  constructor(sim: Simulation, runningOn: (host: Host) => readonly Running[]) {
    this.sim = sim;
    this.runningOn = runningOn;
  }

  /** Creates the listener for all hosts, which updates the states and then calls `listener`. */
  observe(listener: ProgramListener): HostListener {
    return {
      ...listener,
      onStart: (host, running) => {
        if (host.name !== TESTER) this.readyWithin(LOADS_WITHIN, host, running);
      },
      onLoaded: (host, running) => this.readyWithin(LISTENS_WITHIN, host, running),
      onListening: (_, running) => {
        this.listening.add(running);
        this.settleStart(running, null);
      },
      onUnready: (_, running, why) => this.settleStart(running, why),
      onOutput: (host, running, stream, text) => {
        this.commands.print(running, stream, text);
        listener.onOutput(host, running, stream, text);
      },
      onEnd: (host, running, end) => {
        const how = (when: string) => (end.code === 0 ? null : describeFailure(host.name, end, when));
        if (this.commands.end(running, how(''), end.code)) {
          listener.onEnd(host, running, end, true);
          return;
        }
        const isAwaited = this.settleStart(running, prefixWithName(running, how(BEFORE_READY)));
        this.noteEnd(host, running, end.code === 0 ? null : `has ended with exit code ${end.code}`);
        listener.onEnd(host, running, end, isAwaited);
      },
      onKilled: (host, running) => {
        this.commands.end(running, `${KILLED_WITH} ${host.name}`, null);
        this.settleStart(running, null);
        this.noteEnd(host, running, 'was killed');
        listener.onKilled(host, running);
      },
    };
  }

  /** Calls `done` once a program that has just started is ready, or has failed. */
  awaitReady(running: Running, done: Done): void {
    this.waiting.set(running, done);
  }

  /** Whether a program has begun to listen or has passed its readiness check. Other programs count as ready after a delay. */
  isListening(running: Running): boolean {
    return this.listening.has(running);
  }

  addServer(host: NodeId, server: StartedServer): void {
    this.startedServers.set(host, (this.startedServers.get(host) ?? new Set()).add(server));
  }

  servers(): Servers {
    return Object.fromEntries(
      [...this.startedServers].map(([host, servers]) => [host, [...servers].map(serverText).join(' · ')]),
    );
  }

  stateOf(host: Host): 'idle' | 'starting' | 'running' {
    const running = this.runningOn(host);
    if (running.length === 0) return 'idle';
    return running.some((program) => this.waiting.has(program)) ? 'starting' : 'running';
  }

  /** Whether a program is a named server, such as `postgres`, that is not ready yet. Its startup output is the same in every run. */
  isStartingServer(running: Running): boolean {
    return this.waiting.has(running) && serverFor(running.program) !== undefined;
  }

  /** Calls back once all programs that now run on a host are ready. */
  awaitAll(host: Host, done: Done): void {
    this.awaitEach(this.startedOn(host), done);
  }

  /** Calls back once all programs of a host are ready again. `recheck` repeats a program's readiness check, and returns false if it has none. */
  awaitStillReady(host: Host, recheck: (running: Running) => boolean, done: Done): void {
    const { name } = host;
    const running = this.startedOn(host);
    const names = new Set(running.map(({ program }) => program.file));
    const missing = [...(this.ends.get(name) ?? [])].find(([file, why]) => why !== null && !names.has(file));
    if (missing !== undefined) {
      const [file, why] = missing;
      done(`${name} is ${NOT_READY}: ${file === name ? 'it' : basename(file)} ${why}`);
      return;
    }
    this.awaitEach(
      running.filter((candidate) => recheck(candidate) || !this.everReady.has(candidate)),
      done,
    );
  }

  /** Whether the test has ever started a program on a host. */
  hasPrograms(host: Host): boolean {
    return this.ends.has(host.name) || this.startedOn(host).length > 0;
  }

  /** Explains why nothing is running on a host that had programs. Returns null if a program is still running or all exited with code 0. */
  whyDown(host: Host): string | null {
    if (this.startedOn(host).length > 0) return null;
    const [file, why] = [...(this.ends.get(host.name) ?? [])].find(([, why]) => why !== null) ?? [];
    return file === undefined ? null : `${basename(file)} ${why}`;
  }

  /** The programs running on a host, excluding commands. */
  private startedOn(host: Host): Running[] {
    return this.runningOn(host).filter((program) => !this.commands.has(program));
  }

  private awaitEach(running: readonly Running[], done: Done): void {
    let remaining = running.length;
    if (remaining === 0) done(null);
    for (const program of running)
      this.waiting.set(program, (error) => {
        if (error !== null) remaining = 0;
        if (--remaining <= 0) done(error);
      });
  }

  private noteEnd({ name }: Host, { program }: Running, why: string | null): void {
    this.ends.set(name, (this.ends.get(name) ?? new Map()).set(program.file, why));
  }

  private readyWithin(time: Nanos, host: Host, running: Running): void {
    const { sim } = this;
    const limit = sim.now + time + MAX_READING;
    const check = () => {
      const mayWait = sim.now < limit && this.waiting.has(running);
      if (mayWait && isReadingFiles(host, running)) this.readingUntil.set(running, sim.now + LISTENS_WITHIN);
      if (mayWait && sim.now <= (this.readingUntil.get(running) ?? 0))
        sim.at(sim.now + LISTENS_WITHIN, check);
      else this.settleStart(running, null);
    };
    sim.at(sim.now + time, check);
  }

  /** Reports the result of a program's start. Returns false if nothing was waiting for it. */
  private settleStart(running: Running, error: string | null): boolean {
    const done = this.waiting.get(running);
    if (error === null) this.everReady.add(running);
    this.waiting.delete(running);
    done?.(error);
    return done !== undefined;
  }
}

/** Whether a program waits for a file call, on a host without recent writes. A worker that writes files has begun its work. */
function isReadingFiles(host: Host, { process }: Running): boolean {
  return (
    process !== null &&
    filesOf(process).pool.pendingCalls > 0 &&
    host.now - host.files.lastWrite > LISTENS_WITHIN / 2
  );
}

function prefixWithName({ program }: Running, how: string | null): string | null {
  return how && `${basename(program.file)} ${how}`;
}

function describeFailure(
  host: NodeId,
  { code, error, how, printed, refused }: ProcessEnd,
  when: string,
): string {
  if (printed !== undefined) {
    const refusals = when === BEFORE_READY ? refusalsText(printed.error, refused) : '';
    return `on ${host} ended with ${exitCodeText(code)}${when}: ${printed.error}${refusals}`;
  }
  const ended = `on ${host} ended with exit code ${code}${when}`;
  if (error === undefined) return ended;
  const { error: what, at } = thrownBy(error);
  return `${ended}: ${explained(what, { how })}${at === undefined ? '' : ` at ${at}`}`;
}
