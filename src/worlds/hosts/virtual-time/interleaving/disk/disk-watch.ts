import type { Call, CallResult } from '../../../../../core/protocols/call.ts';
import type { Contents } from '../../../../../core/protocols/contents.ts';
import { diskDecoder } from '../../../../../core/protocols/disk-registry.ts';
import { pathsOf } from '../../../../node/files/program-paths.ts';
import type { Running } from '../../../../node/machine/host.ts';
import type { Machine } from '../../../../sim/machine.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import type { Release } from '../../../../sim/traffic.ts';

/** The home directory of a host's programs. */
const SHARED_HOME = '/home';

/** A file operation or an SQLite transaction that a program is about to begin. */
export interface DiskCall {
  /** Its accesses name files by their paths, and SQLite tables as in `site.db/users`. A name that ends in `*` covers all with that prefix. */
  readonly call: Call;
  /** The simulated Node.js process that makes it. */
  readonly owner: object | null;
  readonly isSynchronous: boolean;
  /** Delays the call. Returns undefined if it cannot be delayed. Valid only during `onCall`. */
  hold(): Release | undefined;
  /** Makes the call fail with EIO. Valid only during `onCall`. */
  fail(): void;
}

/** Receives the calls of a host. Only SQLite transactions have results. */
export interface DiskListener {
  /** Whether to leave out the files of a process, which is simulated or traced. */
  ignores(process: object): boolean;
  onCall(call: DiskCall): void;
  onResult(call: Call, result: CallResult): void;
}

/** Reports the calls that the programs of a host make to its disk, whether they are simulated or traced. */
export class DiskWatch {
  /** The state of the host's files and SQLite databases. */
  readonly contents: Contents;

  constructor(sim: Simulation, host: string, listener: DiskListener, journals?: Set<string>) {
    const machine = sim.machines.get(host)!;
    // Programs may change their directory with each request, so file names are relative to the one in which they were started.
    let workingDirectory = startDirectoryOf(sim, machine);
    let owner: object | null = null;
    const decoder = diskDecoder({
      get workingDirectory() {
        return workingDirectory ?? '/';
      },
      journals,
      onCall: (call, control) =>
        listener.onCall({
          call,
          owner,
          isSynchronous: control.isSynchronous === true,
          hold: () => control.hold(),
          fail: () => control.fail(),
        }),
      onResult: (call, result) => listener.onResult(call, result),
    });
    this.contents = decoder.contents;
    machine.traffic.diskGate = (event, caller) => {
      if (listener.ignores(caller ?? event.thread!.process)) return;
      owner = caller;
      workingDirectory ??= caller?.program.cwd ?? startDirectoryOf(sim, sim.machines.get(host)!);
      decoder.onEvent(event);
    };
  }
}

function startDirectoryOf(
  sim: Simulation,
  machine: Machine & { running?: Set<Running> },
): string | undefined {
  const programs = [...(machine.running ?? [])].map(({ program }) => program);
  // A database server on the same host runs in the home directory.
  const own = programs.filter(({ cwd }) => cwd !== SHARED_HOME);
  const program = own.find(({ isCommand }) => !isCommand) ?? own[0] ?? programs[0];
  return program && pathsOf(sim).seen(program.cwd);
}
