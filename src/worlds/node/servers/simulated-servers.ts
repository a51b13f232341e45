import { resolve } from 'node:path';
import { StartError } from '../../../core/errors/start-error.ts';
import { nodeScript } from '../../../core/world/node-script.ts';
import type { NodeLocation, ServerProcess } from '../../../core/world/process-deployment.ts';
import { lineObservation } from '../../../core/world/program-lines.ts';
import { OrphanShutdown } from '../../servers/orphan-shutdown.ts';
import type { CommandOptions } from '../../servers/server-processes.ts';
import type { OutputStream } from '../bindings/owner.ts';
import { copyOut } from '../files/copy-out.ts';
import type { HostFolder } from '../files/host-folder.ts';
import { makeFolder, placeFile } from '../files/place-file.ts';
import { Host, type Running } from '../machine/host.ts';
import type { ProcessEnd } from '../process/process-end.ts';
import { plainError } from './control-process/plain-error.ts';
import type { EndedCommand } from './control-process/protocol.ts';
import type { NodeListener, NodeServers, NodeServersOptions } from './node-servers.ts';
import { reportCrashedChildren } from './report-crashed-children.ts';
import { ServerLog } from './server-log.ts';

/** A running command. */
interface Command {
  readonly stdout: string[];
  readonly stderr: string[];
  readonly done: (ended: EndedCommand) => void;
}

/** The servers of one node as simulated Node.js processes on a `Host`. */
export class SimulatedServers implements NodeServers {
  private readonly host: Host;
  private readonly location: NodeLocation;
  private readonly listener: NodeListener;
  private readonly log: ServerLog;
  /** Names of the running servers. */
  private readonly servers = new Map<Running, string>();
  private readonly commands = new Map<Running, Command>();
  /** Whether the servers have been sent a stop signal since they were last killed. */
  private isTerminated = false;
  private readonly orphans = new OrphanShutdown({
    pids: () => this.host.orphans,
    signal: (pid, signal) => this.host.signalOwn(pid, signal),
    after: (delay, action) => this.host.at(this.host.now + delay, action),
  });
  private hasStarted = false;
  /** Number of servers that should be running. */
  private expected = 0;
  /** Number of commands started so far. */
  private commandCount = 0;

  /** `folders` are the real directories that its programs can see. */
  constructor(options: NodeServersOptions, folders: readonly HostFolder[]) {
    const { sim, location, network, random, date, logs, listener, restart } = options;
    this.location = location;
    this.listener = listener;
    this.log = new ServerLog(logs);
    this.host = new Host(sim, {
      name: location.id,
      network,
      random,
      date,
      folders,
      restart,
      listener: {
        observer: reportCrashedChildren((line) => sim.observer(lineObservation(location.id, line))),
        onLine: (_, __, line) => sim.observer(lineObservation(location.id, line)),
        onStart: () => listener.onStart(location.id),
        onLoaded() {},
        onListening() {},
        onOutput: (_, running, stream, text, exact) => this.onOutput(running, stream, text, exact),
        onEnd: (_, running, end) => this.onEnd(running, end),
        onKilled: (_, running) => this.onKilled(running),
      },
    });
    sim.machines.set(location.id, this.host);
    this.host.files.dataDirectory = location.data;
    for (const path of [location.data, location.home]) makeFolder(this.host.files, path);
    this.host.files.syncAll();
  }

  get alive(): boolean {
    return this.expected > 0 && this.servers.size === this.expected;
  }

  get paused(): boolean {
    return this.host.paused;
  }

  get gone(): boolean {
    return this.host.gone;
  }

  write(path: string, content: string): void {
    placeFile(this.host.files, path, content);
    this.host.files.syncAll();
  }

  powerOn(): void {
    this.host.network.regainPower();
  }

  start(processes: readonly ServerProcess[]): void {
    this.powerOn();
    this.expected = processes.length;
    for (const { name, command, env = {}, folder } of processes) {
      this.servers.set(this.run(name, command, env, folder), name);
      this.log.begin(name);
    }
    if (!this.hasStarted) this.host.files.syncAll();
    this.hasStarted = true;
  }

  perform(command: readonly string[], { env = {}, input }: CommandOptions, done: Command['done']): void {
    if (input !== undefined) {
      done({ code: 1, stdout: '', stderr: 'the simulator gives a command no input' });
      return;
    }
    this.commands.set(this.run(`command ${++this.commandCount}`, command, env), {
      stdout: [],
      stderr: [],
      done,
    });
  }

  terminate(signal: number): void {
    const { host } = this;
    this.isTerminated = true;
    this.orphans.begin(signal);
    for (const running of this.servers.keys())
      host.at(host.now, () => {
        // A program that has not begun has no signal handler.
        if (running.process === null) host.end(running);
        else running.process.receive(signal);
      });
  }

  get isStopping(): boolean {
    return this.isTerminated && (this.servers.size > 0 || this.orphans.isPending);
  }

  kill(): boolean {
    const wasAlive = this.alive;
    this.expected = 0;
    this.orphans.end();
    for (const running of [...this.host.running]) this.host.end(running);
    // A server that has exited may have left child processes behind.
    if (this.isTerminated) this.host.kill(true);
    this.isTerminated = false;
    return wasAlive;
  }

  printed(name: string): string {
    return this.log.of(name);
  }

  copyOut(path: string, to: string): void {
    copyOut(this.host.files, path, to);
  }

  close(): void {}

  private run(
    name: string,
    command: readonly string[],
    env: Readonly<Record<string, string>>,
    folder = this.location.home,
  ): Running {
    const script = nodeScript(command);
    if (script === null)
      throw new StartError(
        `cannot run "${command.join(' ')}": the sim world runs only Node.js scripts; use node -e SOURCE, or run the test with --world virtual`,
      );
    const { home } = this.location;
    // Inline source (`node -e`) is written to a file, whose name appears in stacks.
    const file = resolve(folder, script.text === undefined ? script.file : `[${name}]`);
    if (script.text !== undefined) placeFile(this.host.files, file, script.text);
    return this.host.run({ file, args: script.args, cwd: folder, env: { HOME: home, TMPDIR: home, ...env } });
  }

  private onOutput(running: Running, stream: OutputStream, text: string, exact?: string): void {
    this.listener.onOutput(this.location.id, stream, text, this.servers.get(running), exact);
    this.commands.get(running)?.[stream].push(text);
    const server = this.servers.get(running);
    if (server !== undefined) this.log.add(server, text);
  }

  private onEnd(running: Running, { code, error: thrown }: ProcessEnd): void {
    const command = this.commands.get(running);
    this.commands.delete(running);
    command?.done({ code, stdout: command.stdout.join(''), stderr: command.stderr.join('') });
    const process = this.servers.get(running);
    this.servers.delete(running);
    if (process === undefined) return;
    this.orphans.noteExit(code, this.servers.size === 0);
    const error = thrown === undefined ? undefined : plainError(thrown);
    this.listener.onExit(this.location.id, { process, code, error, wasAsked: this.isTerminated });
  }

  private onKilled(running: Running): void {
    this.servers.delete(running);
    const command = this.commands.get(running);
    this.commands.delete(running);
    command?.done({ code: 137, stdout: '', stderr: 'killed' });
    this.listener.onKilled(this.location.id);
  }
}
