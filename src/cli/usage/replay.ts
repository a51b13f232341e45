import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { REPLAY, type ReplayFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus replay`. */
export function replayCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('replay'), REPLAY)
    .description('Replay a stored run; after a fix, also try other seeds')
    .argument('<run>', "a run's id or directory, or a spec file")
    .action(async (run: string, flags: ReplayFlags) => {
      if (flags.bisect) {
        const { bisect } = await import('../commands/replay/bisect.ts');
        return finish(await bisect(run, flags, terminal));
      }
      const { replay } = await import('../commands/replay/replay.ts');
      finish(await replay(run, flags, terminal));
    });
}
