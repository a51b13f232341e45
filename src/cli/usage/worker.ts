import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { type SetExitCode, WORKER, type WorkerFlags } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus worker`. */
export function workerCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('worker'), WORKER)
    .description('Execute runs for campaigns started with --queue; start workers on any number of machines')
    .action(async (flags: WorkerFlags) => {
      const { worker } = await import('../commands/worker.ts');
      finish(await worker(flags, terminal));
    });
}
