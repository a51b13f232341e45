import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { MAELSTROM, type MaelstromFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXAMPLES = `
The flags are Maelstrom's, so commands from its tutorial run unchanged. Arguments after -- go to the program.
Momus's nemeses work too: --nemesis partition,kill,pause,packet:kinds=loss.

Examples:
  momus maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10
  momus maelstrom test -w broadcast --bin ./node --node-count 5 --rate 10 --time-limit 20 --nemesis partition
  momus maelstrom test -w lin-kv --bin ./raft --concurrency 4n --nemesis kill,partition --seed 7`;

/** Adds `momus maelstrom`. */
export function maelstromCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  const maelstrom = program
    .command('maelstrom')
    .description("Test nodes in any language that speak Maelstrom's protocol");
  withFlags(maelstrom.command('test'), MAELSTROM)
    .description('Run a workload against the nodes and check the history')
    .argument('[args...]', 'arguments for the program')
    .addHelpText('after', EXAMPLES)
    .action(async (args: readonly string[], flags: MaelstromFlags) => {
      const { maelstromTest } = await import('../commands/maelstrom.ts');
      finish(await maelstromTest(args, flags, terminal));
    });
}
