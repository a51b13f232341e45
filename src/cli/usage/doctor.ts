import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { DOCTOR, type DoctorFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus doctor`. */
export function doctorCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('doctor'), DOCTOR)
    .description('Check what this machine supports in the linux world, and fix what is missing')
    .argument(
      '[systems...]',
      'check only these real servers; for a server module, also list what it could declare',
    )
    .action(async (systems: readonly string[], flags: DoctorFlags) => {
      if (flags.clean) {
        const { cleanUp } = await import('../commands/doctor/clean.ts');
        return finish(await cleanUp(flags, terminal));
      }
      if (flags.host !== undefined) {
        const { examineHosts } = await import('../commands/doctor/hosts.ts');
        return finish(await examineHosts(systems, flags, terminal));
      }
      const { doctor } = await import('../commands/doctor/doctor.ts');
      finish(await doctor(systems, flags, terminal));
    });
}
