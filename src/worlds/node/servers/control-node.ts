import { fileURLToPath } from 'node:url';
import { StartError } from '../../../core/errors/start-error.ts';
import type { Client, Completion } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { Host, Running } from '../machine/host.ts';
import type { ProcessEnd } from '../process/process-end.ts';
import { plainError } from './control-process/plain-error.ts';
import type { ControlCalls, Done, PlainError, SimulationCalls } from './control-process/protocol.ts';

/** Program that the machine runs. */
export const CONTROL = fileURLToPath(new URL('./control-process/main.js', import.meta.url));

/** The part of a simulation that the machine uses. */
interface Surroundings {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): Alarm;
  wakeAt(time: Nanos, wake: () => void): Alarm;
}

/**
 * Machine that starts and watches the servers, and on which their clients run, like the control node of Jepsen. Its simulated
 * process loads the module that declares the system, so that the system's functions run in virtual time.
 */
export class ControlNode {
  private readonly sim: Surroundings;
  private readonly portable: (text: string) => string;
  private remote: ControlCalls | null = null;
  private running!: Running;
  private clients = 0;
  private begun: () => void = () => {};
  private fail: (error: Error) => void = () => {};
  /** Rejects when the process has ended; never resolves. */
  readonly failure = new Promise<never>((_, reject) => {
    this.fail = reject;
  });

  /** `portable` rewrites the responses of the process, which enter the history. */
  constructor(sim: Surroundings, portable: (text: string) => string) {
    this.portable = portable;
    this.sim = sim;
    // Runs await this promise; until then a rejection must not be reported as unhandled.
    this.failure.catch(() => {});
  }

  /** Starts the process, and resolves once it has loaded the system. `folder`: its working folder. */
  start(host: Host, folder: string): Promise<void> {
    this.running = host.run({ file: CONTROL, args: [], env: {}, cwd: folder });
    return new Promise((resolve) => {
      this.begun = resolve;
    });
  }

  /** Gives the process its access to the simulation, before it begins. */
  equip(simulation: Omit<SimulationCalls, 'ready'>): void {
    const ready = (remote: ControlCalls) => {
      this.remote = remote;
      this.sim.wakeAt(this.sim.now, this.begun);
    };
    const { process } = this.running;
    process!.modules.provide('momus/simulation', () => ({ simulation: { ...simulation, ready } }));
    // The process stays alive while it has no connections.
    process!.handles.add({ keepsAlive: true, abandon() {} });
  }

  onEnd({ code, error }: ProcessEnd): void {
    const why = error === undefined ? new Error(`it ended with code ${code}`) : ownError(plainError(error));
    const what = this.remote === null ? 'the system could not be loaded' : 'the process of the clients ended';
    this.sim.wakeAt(this.sim.now, () => this.fail(new StartError(`${what}: ${why.message}`, { cause: why })));
  }

  /** Calls the process, in an event of its own: its microtasks can't run within those of the host. */
  send(say: (remote: ControlCalls) => void): void {
    this.sim.at(this.sim.now, () => this.running.process?.enter(() => say(this.remote!)));
  }

  /** Calls the process and returns its answer. Rejects with the error that was thrown there. */
  ask(question: (remote: ControlCalls, done: Done) => void): Promise<unknown> {
    return new Promise((resolve, reject) =>
      this.send((remote) =>
        question(remote, (error, answer) =>
          // Promises of the host may settle only between two events.
          this.sim.wakeAt(this.sim.now, () =>
            error === null
              ? resolve(JSON.parse(this.portable(answer!)))
              : reject(ownError(this.withoutPaths(JSON.parse(error)))),
          ),
        ),
      ),
    );
  }

  /** The stack keeps its real paths: histories use only its file names. */
  private withoutPaths({ message, cause, ...rest }: PlainError): PlainError {
    return { ...rest, message: this.portable(message), ...(cause && { cause: this.withoutPaths(cause) }) };
  }

  client(process: number): Client {
    const client = ++this.clients;
    return {
      open: (node) => this.ask((remote, done) => remote.open(client, process, node, done)) as Promise<never>,
      invoke: (operation) => {
        const text = JSON.stringify(operation);
        return this.ask((remote, done) => remote.invoke(client, text, done)) as Promise<Completion>;
      },
      close: () => this.ask((remote, done) => remote.close(client, done)) as Promise<never>,
    };
  }
}

function ownError({ name, message, stack, cause }: PlainError): Error {
  const error = cause === undefined ? new Error(message) : new Error(message, { cause: ownError(cause) });
  return Object.assign(error, { name, stack });
}
