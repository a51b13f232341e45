import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import type { SetExitCode } from '../flags/flags.ts';
import { TEST, type TestFlags } from '../flags/test-flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXAMPLES = `
Without --workload and --nemesis, a test with --bug uses the workload and nemeses that expose the bug. Other tests use the
system's first workload and \`swarm\`, which picks a different mix of the faults that the model permits for each seed.

Examples:
  momus test raft
  momus test raft --bug stale-leader-read --seed 7
  momus test abd --workload register:keys=1 --nemesis partition:kinds=ring+bridge,kill --time-limit 1m
  momus test lww-map --runs 500 --json | jq .valid
  momus test ./my-system.ts --runs 2000 --explore
  momus test ./service.test.mjs -t 'no deposit is lost' --runs 500
  momus test --spec my-test.yaml`;

const SOURCE_FILE = /\.[cm]?[jt]s$/;

/** Adds `momus test`. */
export function testCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('test'), TEST)
    .description('Run a test with one or many seeds, and check the histories')
    .argument('[system]', 'the system under test (see momus list systems), or a test file')
    .addHelpText('after', EXAMPLES)
    .action(async (system: string | undefined, flags: TestFlags) => {
      // Start the process that loads the test file now, so that it boots while the command's modules load.
      if (system !== undefined && SOURCE_FILE.test(system))
        (await import('../../run/user-files/declared-tests.ts')).prepareFor(system);
      const { test } = await import('../commands/test/test.ts');
      finish(await test(system, flags, terminal));
    });
}
