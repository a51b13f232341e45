import { mkdirSync } from 'node:fs';
import { outside } from '../../core/determinism/thread-state.ts';
import { CLIENTS } from '../../core/faults/fault.ts';
import { lineObservation } from '../../core/world/program-lines.ts';
import type { FindCommand } from '../local/programs/required.ts';
import { pathsOf } from '../node/files/program-paths.ts';
import type { ClientMachine, ClientMachineOptions } from '../node/servers/node-servers.ts';
import { ServerLog } from '../node/servers/server-log.ts';
import { type Launch, LOG_NAME, locateProgram } from '../servers/client-programs/launch.ts';
import { blindSpotReporters } from './blind-spot-reporters.ts';
import { ByteChannel, ChannelEnd } from './descriptors/byte-channel.ts';
import { serverEnvironmentOf } from './environment.ts';
import type { Job } from './kernel/job.ts';
import { VirtualKernel } from './kernel/machine.ts';
import type { MachineOptions } from './kernel/machine-options.ts';
import { SIGKILL, signalFrom } from './kernel/signals.ts';
import type { Scheduling } from './schedule/scheduling.ts';

const HOME = '/node/home';

/** Traced client programs. They share the network of the control process, and no fault strikes their machine. */
export class TracedClients implements ClientMachine {
  readonly machine: VirtualKernel;
  private readonly options: ClientMachineOptions;
  private readonly findCommand: FindCommand;
  private readonly log: ServerLog;
  private readonly environment: Readonly<Record<string, string>>;

  constructor(
    options: ClientMachineOptions,
    kernelOptions: Pick<MachineOptions, 'folder'> & Scheduling,
    findCommand: FindCommand,
  ) {
    const { sim, network, random, date, logs } = options;
    this.options = options;
    this.findCommand = findCommand;
    this.log = new ServerLog(logs);
    this.environment = serverEnvironmentOf(sim.random, kernelOptions);
    this.machine = new VirtualKernel(sim, {
      name: CLIENTS,
      network,
      random,
      date,
      restart() {},
      fastPath: 'files',
      hasNoSites: true,
      ...kernelOptions,
      ...blindSpotReporters(sim, CLIENTS),
    });
    outside(() => mkdirSync(this.machine.files.real(HOME), { recursive: true }));
  }

  readonly launch: Launch = ({ command, env }, { onOutput, onExit }) => {
    const { machine, findCommand } = this;
    const { sim, directory } = this.options;
    const paths = pathsOf(sim);
    const input = new ByteChannel();
    const job: Job = {
      name: 'the client program',
      isTool: true,
      input: new ChannelEnd(input, null),
      onOutput: (stream, text, exact = text) => {
        if (stream === 'stderr') this.log.add(LOG_NAME, text);
        onOutput(stream, stream === 'stdout' ? exact : text);
      },
      onLine: (line) => sim.observer(lineObservation(CLIENTS, line)),
      onEnd: onExit,
    };
    outside(() => {
      const name = paths.real(command[0]!);
      const path = locateProgram(name, directory, (program) => findCommand(program).file);
      const { PATH } = findCommand(name.includes('/') ? path : name);
      machine.files.host.view.addProgram(path);
      const variables = { ...this.environment, PATH, HOME, TMPDIR: HOME, ...env };
      machine.run(
        { path, args: command, env: variables, folder: machine.files.real(paths.seen(directory)) },
        job,
      );
    });
    // The control process calls these functions, so traced processes may run only in a later event.
    return {
      write: (text) => void sim.at(sim.now, () => input.put(Buffer.from(text))),
      kill: () => void sim.at(sim.now, () => outside(() => this.kill(job))),
    };
  };

  close(): void {
    this.machine.close();
  }

  private kill(job: Job): void {
    if (job.process === undefined) this.machine.jobEnded(job, 128 + SIGKILL, null);
    for (const process of [...this.machine.processes.values()])
      if (process.job === job) process.signals.receive(signalFrom(null, SIGKILL));
  }
}
