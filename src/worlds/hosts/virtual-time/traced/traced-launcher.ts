import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Recording } from '../../../../core/function-test/run/recording.ts';
import type { SuiteContent, TestSuite } from '../../../../core/world/test-commands.ts';
import type { Host, HostListener, Running } from '../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import { blindSpotReporters } from '../../../traced/blind-spot-reporters.ts';
import type { MachineRoot } from '../../../traced/kernel/files/machine-root.ts';
import { newRunFolder, removeRunFolder } from '../../../traced/run-folder.ts';
import type { Scheduling } from '../../../traced/schedule/scheduling.ts';
import type { TracedRun } from '../../../traced/snapshot/traced-run.ts';
import { pinToCore } from '../../../traced/trace/core.ts';
import { TracedHost } from '../../../traced/traced-host.ts';
import { serverFor } from '../../installed-programs/servers.ts';
import type { ContainerContext, Launcher, LauncherOptions, StartListener } from '../launcher.ts';
import { withFirstStart } from './first-start.ts';
import { programFor } from './program-for.ts';
import { programInRoot, programText } from './program-in-root.ts';

/** Programs in this directory run the actors of built-in systems. They are written for the simulator, so they are never traced. */
const BUILT_IN_PROGRAMS = fileURLToPath(new URL('../../../../run/', import.meta.url));

/** An image that a test has given a host as its root directory. */
export interface HostRoot {
  readonly root: MachineRoot;
  /** Directories that are prefilled with the cached result of the program's first start (`first-start.ts`). */
  readonly kept: readonly string[];
}

export interface TracedOptions extends LauncherOptions {
  /** Start date of the run, in ms since the epoch. */
  readonly date: number;
  readonly listener: HostListener;
  readonly recording: Recording;
  readonly scheduling: Scheduling;
  readonly roots: ReadonlyMap<Host, HostRoot>;
  /** A script that the Node.js processes of commands load first. */
  readonly preload?: { readonly path: string; readonly text: string } | undefined;
  /** Called before a host gets its kernel. */
  readonly onNewHost?: ((run: TracedRun, hasImage: boolean) => void) | undefined;
}

/** Starts any program of this machine under ptrace, in virtual time. A host gets its kernel when its first traced program starts. */
export class TracedLauncher implements Launcher, TracedRun {
  readonly sim: Simulation;
  readonly folder = newRunFolder();
  keepsFolder = false;
  unpinCpu = pinToCore();
  private readonly options: TracedOptions;
  private readonly tracedHosts = new Map<Host, TracedHost>();
  /** Roots of containers, and roots that have received the files of a first start. They take precedence over `options.roots`. */
  private readonly roots = new Map<Host, MachineRoot>();
  private readonly surroundings = new Map<Host, ContainerContext>();

  constructor(sim: Simulation, options: TracedOptions) {
    this.sim = sim;
    this.options = options;
  }

  get kernels(): TracedRun['kernels'] {
    return [...this.tracedHosts.values()].flatMap(({ machines }) => machines);
  }

  /** Lets traced programs resolve the names of all hosts. Call it after adding a host. */
  updateHostsFiles(): void {
    for (const [{ name, network }, traced] of this.tracedHosts)
      traced.nameHosts(network.names.hostsFile(name));
  }

  start(host: Host, requested: ProgramToRun, listener: StartListener): void {
    if (requested.file.startsWith(BUILT_IN_PROGRAMS)) {
      listener.begun(host.run(requested));
      return;
    }
    const program = requested.input === undefined ? requested : this.withPostgresClientEnv(host, requested);
    // Preparing the program's files can take real time, so do it in a separate event, after the test's code has yielded.
    this.sim.at(this.sim.now, () => {
      this.prepareRoot(host, program);
      const traced = this.tracedHostOf(host);
      const { files } = traced.linux;
      const root = this.rootOf(host);
      const found = outside(() =>
        root === undefined
          ? programFor(program, traced.linux, this.options.path)
          : programInRoot(program, files, root, this.surroundings.get(host)),
      );
      if (typeof found === 'string') listener.refused(found);
      else {
        if (root === undefined)
          outside(() => this.options.started.addCommand(program.file, found.command, program.cwd));
        const server = outside(() =>
          root === undefined ? serverFor(program, program.cwd)?.program : programText(found, files),
        );
        const { isCommand, input } = program;
        const preload = isCommand && root === undefined ? this.options.preload : undefined;
        if (preload !== undefined) outside(() => writeFileSync(files.real(preload.path), preload.text));
        listener.begun(traced.run({ ...found, isCommand, input, preload: preload?.path }), server);
      }
    });
  }

  /**
   * Adds the variables with which `psql` and similar clients connect to the host's PostgreSQL as its owner. This is for the user's
   * interactive commands.
   */
  private withPostgresClientEnv(host: Host, program: ProgramToRun): ProgramToRun {
    // The official PostgreSQL image takes its user, database and password from these variables.
    const { POSTGRES_USER: owner = 'postgres', ...serviceEnv } = this.surroundings.get(host)?.env ?? {};
    const { POSTGRES_DB: database = owner, POSTGRES_PASSWORD: password = '' } = serviceEnv;
    const client = { PGHOST: 'localhost', PGUSER: owner, PGDATABASE: database, PGPASSWORD: password };
    return { ...program, env: { ...client, ...program.env } };
  }

  /** Creates an empty file on a host that runs traced programs without an image. */
  touch(host: Host, path: string): void {
    const { files } = this.tracedHosts.get(host)?.linux ?? {};
    if (files !== undefined && !files.hasRoot) outside(() => writeFileSync(files.real(path), ''));
  }

  /** Gives an unused host the file system of a container. */
  makeContainer(host: Host, root: MachineRoot, surroundings: ContainerContext): TracedHost {
    this.surroundings.set(host, surroundings);
    this.roots.set(host, root);
    return this.tracedHostOf(host);
  }

  containerEnvOf(host: Host): Readonly<Record<string, string>> | undefined {
    return this.surroundings.get(host)?.env;
  }

  isContainer(host: Host): boolean {
    return this.surroundings.has(host);
  }

  /** Repeats a program's readiness check. Returns false if it has none. */
  recheckReadiness(host: Host, running: Running): boolean {
    return this.tracedHosts.get(host)?.recheckReadiness(running) ?? false;
  }

  /** Creates the suite through which these test commands control their hosts. */
  suiteOf({ commands, catalogs }: SuiteContent): TestSuite {
    const { tracedHosts } = this;
    return {
      commands,
      catalogs,
      isDown: (name) => [...tracedHosts].some(([host, traced]) => host.name === name && traced.isDown),
      kill(select) {
        for (const traced of tracedHosts.values()) traced.killCommands(select);
      },
    };
  }

  runningOn(host: Host): Iterable<Running> {
    return this.tracedHosts.get(host)?.running ?? [];
  }

  /** Kills all programs and removes their files. */
  close(): void {
    for (const traced of this.tracedHosts.values()) traced.close();
    this.unpinCpu();
    if (!this.keepsFolder) removeRunFolder(this.folder);
  }

  private rootOf(host: Host): MachineRoot | undefined {
    return this.roots.get(host) ?? this.options.roots.get(host)?.root;
  }

  private prepareRoot(host: Host, program: ProgramToRun): void {
    const { root, kept = [] } = this.options.roots.get(host) ?? {};
    if (root === undefined || kept.length === 0 || this.tracedHosts.has(host)) return;
    this.roots.set(
      host,
      outside(() => withFirstStart(host.name, root, program, kept)),
    );
  }

  private tracedHostOf(host: Host): TracedHost {
    const existing = this.tracedHosts.get(host);
    if (existing !== undefined) return existing;
    this.options.onNewHost?.(this, this.rootOf(host) !== undefined);
    const folder = join(this.folder, String(this.tracedHosts.size));
    const { sim, options } = this;
    const { listener, recording } = options;
    const hostOptions = {
      folder,
      date: options.date,
      ...options.scheduling,
      root: this.rootOf(host),
      // Record each executed program, except for files in the run's directory, which the run itself created.
      onExecute: (path: string) => path.startsWith(this.folder) || options.started.add(path),
      ...blindSpotReporters(sim, host.name, (oddity) => recording.observe(oddity)),
    };
    const traced = new TracedHost(sim, host, listener, hostOptions);
    this.tracedHosts.set(host, traced);
    this.sim.machines.set(host.name, traced);
    traced.nameHosts(host.network.names.hostsFile(host.name));
    return traced;
  }
}
