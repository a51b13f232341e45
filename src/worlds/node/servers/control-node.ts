import { fileURLToPath } from 'node:url';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Client, Completion } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { Host, Running } from '../machine/host.ts';
import type { Process } from '../process/process.ts';
import type { ProcessEnd } from '../process/process-end.ts';
import { plainError } from './control-process/plain-error.ts';
import type { ControlCalls, Done, PlainError, SimulationCalls } from './control-process/protocol.ts';

/** The program that the control node runs. */
export const CONTROL = fileURLToPath(new URL('./control-process/main.js', import.meta.url));

/** Temporary files and the caches of packages, which nobody expects after a run. */
const SCRATCH = /^\/tmp\/|^\/home\/\.|\/node_modules\//;

/** The environment variables of a user's module. */
export interface ModuleEnvironment {
  showTo(process: Process): void;
  /** The variables and environment files that the run has read, as a spec stores them. */
  used(): Readonly<Record<string, string | null>> | undefined;
}

/** The part of a simulation that the control node uses. */
interface ControlContext {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): Alarm;
  wakeAt(time: Nanos, wake: () => void): Alarm;
}

/**
 * The machine that starts and monitors the servers and runs their clients, like Jepsen's control node. Its simulated
 * process loads the module that declares the system, so that the system's functions run in virtual time.
 */
export class ControlNode {
  private readonly sim: ControlContext;
  private readonly portable: (text: string) => string;
  private remote: ControlCalls | null = null;
  private running!: Running;
  private clients = 0;
  private onReady: () => void = () => {};
  private fail: (error: Error) => void = () => {};
  /** Rejects when the process has ended; never resolves. */
  readonly failure = new Promise<never>((_, reject) => {
    this.fail = reject;
  });

  /** `portable` replaces real paths in the process's responses, because the responses enter the history. */
  constructor(sim: ControlContext, portable: (text: string) => string) {
    this.portable = portable;
    this.sim = sim;
    // The run awaits this promise only later. Until then, a rejection must not be reported as unhandled.
    this.failure.catch(() => {});
  }

  /** Starts the process in the working directory `cwd`, and resolves once it has loaded the system. */
  start(host: Host, cwd: string): Promise<void> {
    this.running = host.run({ file: CONTROL, args: [], env: {}, cwd, keepsModules: true });
    return new Promise((resolve) => {
      this.onReady = resolve;
    });
  }

  /** Provides the `momus/simulation` module to the process. Call it before the program's first line runs. */
  equip(simulation: Omit<SimulationCalls, 'ready'>, environment: ModuleEnvironment | undefined): void {
    const ready = (remote: ControlCalls) => {
      this.remote = remote;
      this.sim.wakeAt(this.sim.now, this.onReady);
    };
    const { process } = this.running;
    environment?.showTo(process!);
    process!.modules.provide('momus/simulation', () => ({ simulation: { ...simulation, ready } }));
    // This handle keeps the process alive even while it has no connections.
    process!.handles.add({ keepsAlive: true, abandon() {} });
  }

  /** Ends the run when the module changes a file, because the user would look for that file on the real disk. */
  rejectWrites(files: FileSystem): void {
    files.onChange = (path) => {
      if (SCRATCH.test(path)) return;
      const error = new UsageError(
        `the module writes ${files.paths.real(path)}, but in virtual time it runs in the simulation, whose files vanish with the run; ` +
          "print to the console, write temporary files to os.tmpdir(), or name a server's files in logs(node)",
      );
      this.sim.wakeAt(this.sim.now, () => this.fail(error));
    };
  }

  onEnd({ code, error }: ProcessEnd): void {
    const cause =
      error === undefined ? new Error(`it ended with code ${code}`) : toHostError(plainError(error));
    const summary =
      this.remote === null ? 'the system could not be loaded' : 'the process of the clients ended';
    this.sim.wakeAt(this.sim.now, () => this.fail(new StartError(`${summary}: ${cause.message}`, { cause })));
  }

  /** Calls into the process in a separate event, because the process's microtasks cannot run inside a microtask of the host. */
  send(call: (remote: ControlCalls) => void): void {
    this.sim.at(this.sim.now, () => this.running.process?.enter(() => call(this.remote!)));
  }

  /** Calls into the process and returns the result. Rejects with the error that the process threw. */
  ask(request: (remote: ControlCalls, done: Done) => void): Promise<unknown> {
    return new Promise((resolve, reject) =>
      this.send((remote) =>
        request(remote, (error, result) =>
          // Promises of the host may settle only between two events.
          this.sim.wakeAt(this.sim.now, () =>
            error === null
              ? resolve(JSON.parse(this.portable(result!)))
              : reject(toHostError(this.withoutPaths(JSON.parse(error)))),
          ),
        ),
      ),
    );
  }

  /** Replaces real paths in an error's messages. The stack is left unchanged, because histories use only its file names. */
  private withoutPaths({ message, cause, ...rest }: PlainError): PlainError {
    return { ...rest, message: this.portable(message), ...(cause && { cause: this.withoutPaths(cause) }) };
  }

  client(process: number, timeout: number, stream = String(process)): Client {
    const client = ++this.clients;
    return {
      open: (node) =>
        this.ask((remote, done) =>
          remote.open(client, process, stream, node, timeout, done),
        ) as Promise<never>,
      invoke: (operation) => {
        const text = JSON.stringify(operation);
        return this.ask((remote, done) => remote.invoke(client, text, done)) as Promise<Completion>;
      },
      close: () => this.ask((remote, done) => remote.close(client, done)) as Promise<never>,
    };
  }
}

function toHostError({ name, message, stack, cause }: PlainError): Error {
  const error = cause === undefined ? new Error(message) : new Error(message, { cause: toHostError(cause) });
  return Object.assign(error, { name, stack });
}
