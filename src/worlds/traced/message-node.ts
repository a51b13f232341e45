import { mkdirSync } from 'node:fs';
import { outside } from '../../core/determinism/thread-state.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { lineReader } from '../../core/text/line-reader.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { SECOND } from '../../core/world/nanos.ts';
import type { NodeLocation } from '../../core/world/process-deployment.ts';
import { lineObservation } from '../../core/world/program-lines.ts';
import { findProgram, searchPath } from '../local/programs/search-path.ts';
import { ServerLog } from '../node/servers/server-log.ts';
import { lastLines } from '../servers/crash-cause.ts';
import { unexpectedExit } from '../servers/unexpected-exit.ts';
import { diagnosisIn } from '../servers/unsupported-features.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { NetworkStack } from '../sim/sockets/network-stack.ts';
import { blindSpotReporters } from './blind-spot-reporters.ts';
import { ByteChannel, ChannelEnd } from './descriptors/byte-channel.ts';
import { NODE_ENVIRONMENT, portablePath } from './environment.ts';
import { crashFramesOf, type Job } from './kernel/job.ts';
import { VirtualKernel } from './kernel/machine.ts';
import { resetModes } from './run-folder.ts';
import type { Scheduling } from './schedule/scheduling.ts';

export interface MessageNodeOptions {
  readonly sim: Simulation;
  readonly location: NodeLocation;
  readonly locations: readonly NodeLocation[];
  readonly deployment: MessageDeployment;
  readonly variables: Readonly<Record<string, string>>;
  readonly network: NetworkStack;
  /** The date at the start of the run, in ms since 1970. */
  readonly date: number;
  readonly scheduling: Scheduling;
  /** The real directory for the node's files. */
  readonly folder: string;
  /** The directory for the node's log, or null to discard it. */
  readonly logs: string | null;
  onStart(): void;
  onLine(line: string): void;
  /** Called when the process exits or a fault kills it. */
  onEnd(): void;
}

/** A program that exits by itself is restarted after this delay, as by a supervisor. */
const SUPERVISOR_DELAY = SECOND;

const LAST_LINES = 5;

/** The name of a node's only process. */
const NODE = 'node';

/** A simulated machine with a traced program that reads messages from stdin and writes them to stdout. */
export class MessageNode {
  /** Whether the node's program has ever died because it used a feature that virtual time does not support. */
  diedOfUnsupported = false;
  private readonly options: MessageNodeOptions;
  private readonly machine: VirtualKernel;
  private readonly log: ServerLog;
  /** The program's stdin, or null while it is down. */
  private input: ByteChannel | null = null;

  constructor(options: MessageNodeOptions) {
    const { sim, location, network, date, folder, logs, scheduling } = options;
    this.options = options;
    this.log = new ServerLog(logs);
    this.machine = new VirtualKernel(sim, {
      name: location.id,
      network,
      date,
      folder,
      random: sim.random.fork(`machine/${location.id}`),
      ...scheduling,
      ...blindSpotReporters(sim, location.id),
      restart: () => this.start(),
      onKill: () => this.ended(),
    });
    sim.machines.set(location.id, this.machine);
    for (const path of [location.data, location.home])
      outside(() => mkdirSync(this.machine.files.real(path), { recursive: true }));
    // Remove the effect of the user's umask. These nodes run in the user's own process, so Momus cannot set the umask.
    outside(() => resetModes(folder));
  }

  get alive(): boolean {
    return this.input !== null;
  }

  get gone(): boolean {
    return this.machine.gone;
  }

  /** Writes a line to the program's stdin. */
  write(line: string): void {
    this.input?.put(Buffer.from(`${line}\n`));
  }

  lastLines(): string[] {
    return lastLines(this.log.of(NODE), LAST_LINES);
  }

  close(): void {
    this.machine.close();
  }

  private start(): void {
    const { sim, deployment, location, locations, onLine, onStart } = this.options;
    const {
      command,
      path,
      env = {},
    } = outside(() => {
      const [server] = deployment.processes(location, locations, { bootstrap: false });
      return { ...server!, path: findProgram(server!.command[0]) };
    });
    if (path === null) throw new StartError(`${command[0]} is not on this machine`);
    const input = new ByteChannel();
    const read = lineReader(onLine);
    this.log.begin(NODE);
    const job: Job = {
      name: NODE,
      input: new ChannelEnd(input, null),
      onOutput: (stream, text) => (stream === 'stdout' ? read(text) : this.log.add(NODE, text)),
      onLine: (line) => sim.observer(lineObservation(location.id, line)),
      onEnd: (code) => this.exited(code, crashFramesOf(job, code)),
    };
    this.input = input;
    const { HOME = '/' } = process.env;
    const { host } = this.machine.files;
    const PATH = outside(() => portablePath(searchPath(), host.view));
    const environment = { ...NODE_ENVIRONMENT, ...this.options.variables, PATH, HOME, ...env };
    this.machine.run({ path, args: command, env: environment, folder: process.cwd() }, job);
    onStart();
  }

  /** Reports an unexpected exit, and schedules a restart. */
  private exited(code: number, frames: readonly string[] | undefined): void {
    const { sim, location } = this.options;
    this.ended();
    this.diedOfUnsupported ||= diagnosisIn(this.log.of(NODE)) !== undefined;
    const { error, ...end } = unexpectedExit(
      { process: NODE, code, signal: null, frames },
      this.log.of(NODE),
    );
    sim.wakeAt(sim.now, () => sim.observer({ f: 'process/exit', node: location.id, value: end, error }));
    sim.at(sim.now + SUPERVISOR_DELAY, () => this.machine.start());
  }

  private ended(): void {
    this.input = null;
    this.options.onEnd();
  }
}
