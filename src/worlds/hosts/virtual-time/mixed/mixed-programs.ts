import type { Host, Running } from '../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { MakeContainer, MakePrograms, Programs, ProgramsOptions, StartListener } from '../programs.ts';
import { SimulatedPrograms } from '../simulated/simulated-programs.ts';
import { type Choice, nameOf } from './choice.ts';

export interface MixedOptions {
  readonly choice: Choice;
  /** Makes the traced programs; undefined while this process has not found out whether it can trace any. */
  readonly makeTraced: MakePrograms | undefined;
  /** The reason why this machine can trace none, if that is so. */
  readonly whyNone: string | undefined;
  /** Called with the name of a program that must be traced, and runs simulated: this run is to be repeated. */
  readonly onNeedsTracing: (name: string) => void;
}

type GivenRoot = Parameters<NonNullable<Programs['setRoot']>>;

/** Starts each program simulated or traced, beside each other on the same hosts. */
export class MixedPrograms implements Programs {
  private readonly sim: Simulation;
  private readonly common: ProgramsOptions;
  private readonly options: MixedOptions;
  private readonly simulated: SimulatedPrograms;
  /** Made for the first program that is traced: many runs have none. */
  private traced: Programs | undefined;
  private readonly hosts: Host[] = [];
  private readonly roots = new Map<Host, GivenRoot>();
  /** Simulated programs, as the test named them, without stand-ins for servers: those run where there is nothing to trace. */
  private readonly asked = new Map<ProgramToRun, ProgramToRun>();

  constructor(sim: Simulation, common: ProgramsOptions, options: MixedOptions) {
    this.sim = sim;
    this.common = common;
    this.options = options;
    this.simulated = new SimulatedPrograms(sim, common);
  }

  addHost(host: Host): void {
    this.hosts.push(host);
    if (this.options.choice.mayTrace) host.installedIn = this.common.path;
    this.traced?.addHost(host);
  }

  setRoot(...given: GivenRoot): void {
    this.roots.set(given[0], given);
    this.traced?.setRoot?.(...given);
  }

  start(host: Host, program: ProgramToRun, listener: StartListener): void {
    const { choice, makeTraced, onNeedsTracing, whyNone } = this.options;
    // A program of the same name on a host without a root is another one, and may be simulated.
    const inRoot = this.roots.has(host) ? `${host.name}: ${program.file}` : null;
    if (inRoot !== null) choice.traced.add(inRoot);
    if (inRoot === null && !choice.isTraced(program)) {
      this.simulated.start(host, program, {
        ...listener,
        begun: (running, server) => {
          if (server === undefined) this.asked.set(running.program, program);
          listener.begun(running, server);
        },
      });
    } else if (whyNone !== undefined) listener.refused(`${host.name} has a root of its own: ${whyNone}`);
    else if (makeTraced === undefined) onNeedsTracing(inRoot ?? nameOf(program));
    else this.tracedBy(makeTraced).start(host, program, listener);
  }

  containers(name: string): MakeContainer | string | null {
    const { choice, makeTraced, whyNone, onNeedsTracing } = this.options;
    if (whyNone !== undefined)
      return `compose() has no virtual time here: ${whyNone}; root can run it in real time: momus test FILE --world linux`;
    if (makeTraced === undefined) {
      onNeedsTracing(name);
      return null;
    }
    choice.traced.add(name);
    const make = this.tracedBy(makeTraced).containers(name);
    if (typeof make !== 'function') return make;
    return (host, root, surroundings) => {
      this.roots.set(host, [host, root]);
      return make(host, root, surroundings);
    };
  }

  lookAgain(host: Host, running: Running): boolean {
    return this.traced?.lookAgain?.(host, running) ?? false;
  }

  runningOn(host: Host): Iterable<Running> {
    return (this.traced ?? this.simulated).runningOn(host);
  }

  onRefused({ program }: Running): void {
    const asked = this.asked.get(program);
    if (asked !== undefined) this.options.onNeedsTracing(nameOf(asked));
  }

  close(): void {
    this.traced?.close();
  }

  private tracedBy(make: MakePrograms): Programs {
    if (this.traced === undefined) {
      this.traced = make(this.sim, this.common);
      for (const host of this.hosts) this.traced.addHost(host);
      for (const given of this.roots.values()) this.traced.setRoot?.(...given);
    }
    return this.traced;
  }
}
