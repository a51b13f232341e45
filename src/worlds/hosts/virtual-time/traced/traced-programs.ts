import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { own } from '../../../../core/world/own.ts';
import type { Host, Running } from '../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { MachineRoot } from '../../../traced/kernel/files/machine-root.ts';
import { reportOddities } from '../../../traced/report-oddities.ts';
import { newRunFolder, removeRunFolder } from '../../../traced/run-folder.ts';
import type { Scheduling } from '../../../traced/schedule/scheduling.ts';
import { stayOnCore } from '../../../traced/trace/core.ts';
import { TracedHost } from '../../../traced/traced-host.ts';
import { SERVER_PROGRAMS } from '../../installed-programs/servers.ts';
import type { MakeContainer, Programs, ProgramsOptions, StartListener, Surroundings } from '../programs.ts';
import { withFirstStart } from './first-start.ts';
import { programFor } from './program-for.ts';
import { programInRoot, programText } from './program-in-root.ts';
import { withoutMessages } from './without-messages.ts';

/** Folder of the nodes of built-in systems, which are written for the simulator and run there in this world, too. */
const OWN = fileURLToPath(new URL('../../../../run/', import.meta.url));

export interface TracedOptions extends ProgramsOptions {
  readonly scheduling?: Scheduling;
}

/** Starts any programs of this machine, traced, in virtual time. A host gets its machine when its first program starts. */
export class TracedPrograms implements Programs {
  private readonly sim: Simulation;
  private readonly options: TracedOptions;
  private readonly machines = new Map<Host, TracedHost>();
  private readonly roots = new Map<Host, MachineRoot>();
  private readonly surroundings = new Map<Host, Surroundings>();
  /** Folders of roots in which the first program finds what its first start makes. */
  private readonly kept = new Map<Host, readonly string[]>();
  private readonly folder = newRunFolder();
  private readonly leaveCore = stayOnCore();

  constructor(sim: Simulation, options: TracedOptions) {
    this.sim = sim;
    this.options = options;
  }

  addHost(added: Host): void {
    if (this.sim.semantics.separateKernels) added.waits = false;
    for (const [host, machine] of this.machines) this.nameHosts(machine, host);
  }

  setRoot(host: Host, root: MachineRoot, kept: readonly string[] = []): void {
    this.roots.set(host, root);
    this.kept.set(host, kept);
  }

  start(host: Host, asked: ProgramToRun, listener: StartListener): void {
    if (asked.file.startsWith(OWN)) {
      listener.begun(host.run(asked));
      return;
    }
    const program = asked.input === undefined ? asked : this.withDatabase(host, asked);
    // To make its files may take a while in real time: not while the test is at work.
    this.sim.at(this.sim.now, () => {
      this.prepareRoot(host, program);
      const machine = this.machineOf(host);
      const { files } = machine.linux;
      const root = this.roots.get(host);
      const found = outside(() =>
        root === undefined
          ? programFor(program, files, this.sim.semantics, this.options.path)
          : programInRoot(program, files, root, this.surroundings.get(host)),
      );
      if (typeof found === 'string') listener.refused(found);
      else {
        if (root === undefined)
          outside(() => this.options.started.addCommand(program.file, found.command, program.cwd));
        const server =
          root === undefined ? own(SERVER_PROGRAMS, program.file) : outside(() => programText(found, files));
        listener.begun(machine.run({ ...found, isCommand: program.isCommand, input: program.input }), server);
      }
    });
  }

  /** Lets `psql` and the like find the PostgreSQL of the host as its owner when a user calls them there. */
  private withDatabase(host: Host, program: ProgramToRun): ProgramToRun {
    // The names of the official image.
    const { POSTGRES_USER: owner = 'postgres', ...own } = this.surroundings.get(host)?.env ?? {};
    const { POSTGRES_DB: database = owner, POSTGRES_PASSWORD: password = '' } = own;
    const client = { PGHOST: 'localhost', PGUSER: owner, PGDATABASE: database, PGPASSWORD: password };
    return { ...program, env: { ...client, ...program.env } };
  }

  containers(): MakeContainer {
    return (host, root, surroundings) => {
      this.surroundings.set(host, surroundings);
      this.setRoot(host, root);
      return this.machineOf(host);
    };
  }

  lookAgain(host: Host, running: Running): boolean {
    return this.machines.get(host)?.lookAgain(running) ?? false;
  }

  runningOn(host: Host): Iterable<Running> {
    return [...host.running, ...(this.machines.get(host)?.running ?? [])];
  }

  close(): void {
    for (const machine of this.machines.values()) machine.close();
    this.leaveCore();
    removeRunFolder(this.folder);
  }

  private prepareRoot(host: Host, program: ProgramToRun): void {
    const [root, kept = []] = [this.roots.get(host), this.kept.get(host)];
    if (root === undefined || kept.length === 0 || this.machines.has(host)) return;
    this.roots.set(
      host,
      outside(() => withFirstStart(host.name, root, program, kept)),
    );
  }

  private machineOf(host: Host): TracedHost {
    const known = this.machines.get(host);
    if (known !== undefined) return known;
    const folder = join(this.folder, String(this.machines.size));
    const { sim, options } = this;
    const { listener, recording } = options;
    const own = {
      ...{ folder, date: options.date, ...options.scheduling },
      root: this.roots.get(host),
      // Files in the folder of the run were made by its own programs.
      onExecute: (path: string) => path.startsWith(this.folder) || options.started.add(path),
      ...reportOddities(sim, host.name, (oddity) => recording.observe(oddity)),
    };
    const machine = new TracedHost(sim, host, withoutMessages(listener), own);
    this.machines.set(host, machine);
    this.sim.machines.set(host.name, machine);
    this.nameHosts(machine, host);
    return machine;
  }

  /** Lets its programs find all hosts by their names. */
  private nameHosts(machine: TracedHost, { name, network }: Host): void {
    machine.nameHosts(network.names.hostsFile(name));
  }
}
