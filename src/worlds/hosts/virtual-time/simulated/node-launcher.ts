import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Host } from '../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import { commandFor } from '../../installed-programs/command-for.ts';
import { fileAt } from '../../installed-programs/test-path.ts';
import type { Launcher, LauncherOptions, StartListener } from '../launcher.ts';
import { nodeProgram, packageProgram } from './node-program.ts';
import { missingFor, type Service, serviceByName } from './services/services.ts';

/** Starts Node.js programs, and the emulators of servers, as simulated processes. */
export class NodeLauncher implements Launcher {
  private readonly sim: Simulation;
  private readonly options: LauncherOptions;

  constructor(sim: Simulation, options: LauncherOptions) {
    this.sim = sim;
    this.options = options;
  }

  start(host: Host, program: ProgramToRun, listener: StartListener): void {
    const service = serviceByName(program.file);
    if (service !== undefined) {
      this.startService(host, service, program, listener);
      return;
    }
    const found = outside(() => this.find(program));
    if (typeof found === 'string') listener.refused(found);
    else listener.begun(host.run(found));
  }

  private find(program: ProgramToRun): ProgramToRun | string {
    const { path, started } = this.options;
    const direct = nodeProgram(program);
    const found = typeof direct === 'string' ? (packageProgram(program, path) ?? direct) : direct;
    if (typeof found === 'string' || found.text !== undefined) return found;
    const file = fileAt(found.file);
    if (file !== null) started.add(file);
    else {
      // The file is missing on the real disk. Start the program anyway, since the test may have written it to the host's disk.
      const why = commandFor(program.file, [], program.cwd, path);
      const error = `Cannot find module '${found.file}'`;
      started.cannotStart(
        error,
        program.cwd,
        typeof why === 'string' ? why : `there is no file ${found.file}`,
      );
    }
    return found;
  }

  private startService(
    host: Host,
    service: Service,
    { args, cwd: folder }: ProgramToRun,
    listener: StartListener,
  ): void {
    const usageError =
      args.length > 0 && service.takesArguments !== true
        ? `${service.name} takes no arguments here; got ${args.join(' ')}`
        : missingFor(service, folder);
    // Defer the installation to an event of its own. It may run other simulated programs, which is not possible while the test's code
    // runs.
    this.sim.at(this.sim.now, () => {
      if (usageError !== null) listener.refused(usageError);
      else
        listener.begun(
          host.run({ ...outside(() => service.install(host, folder)), ...(args.length > 0 && { args }) }),
          service.about,
        );
    });
  }
}
