import { Command, CommanderError } from 'commander';
import { printable } from '../../histories/text/printable.ts';
import { InvariantError } from '../core/faults/invariant.ts';
import { useRecordedCpu } from '../core/runtime/cpu-model.ts';
import { quoted } from '../core/spec/quoted.ts';
import { EXIT } from '../findings/exit-codes.ts';
import { blameOf, describeError, isUserError } from '../run/perform/describe-error.ts';
import { VERSION } from '../version.ts';
import { runAgainAsRoot } from '../worlds/local/ordinary-user.ts';
import { choose } from './flags/choose.ts';
import { IN_CONTAINER_FLAG, type SetExitCode } from './flags/flags.ts';
import { NeedsRoot } from './terminal/need-root.ts';
import { reflowHelp } from './terminal/reflow-help.ts';
import { guarded, type Terminal } from './terminal/terminal.ts';

const EXAMPLES = `
Test a cluster (docs/test-a-cluster.md):
  momus init server                        create an example server and its module
  momus campaign ./kv.mjs                  search for bugs under faults
  momus replay RUN                         replay a finding exactly
  momus save RUN regressions               keep it as a regression test
  momus regress regressions                fail until the bug is fixed

Other examples:
  momus init service                       create a test of an example service
  momus test raft --bug stale-leader-read  find a seeded bug in a built-in system
  momus explain raft                       describe a system and its bugs
  momus check history.jsonl                check a history from another tool

Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 crash, 130 interrupted.`;

/** The accepted ways to ask for the version, including those that other programs use. */
const VERSION_FLAGS: readonly string[] = ['-v', '-V', '--version', 'version'];

type AddCommand = (program: Command, terminal: Terminal, finish: SetExitCode) => void;

type Loaders = Readonly<Record<string, () => Promise<AddCommand>>>;

const OTHER_COMMANDS = 'Other commands:';

/** The commands under each heading of the help. They are loaded on demand, because loading all of them takes longer than some take to run. */
const GROUPS: Readonly<Record<string, Loaders>> = {
  'Find bugs:': {
    init: async () => (await import('./usage/init.ts')).initCommand,
    campaign: async () => (await import('./usage/campaign.ts')).campaignCommand,
    test: async () => (await import('./usage/test.ts')).testCommand,
    check: async () => (await import('./usage/check.ts')).checkCommand,
    maelstrom: async () => (await import('./usage/maelstrom.ts')).maelstromCommand,
  },
  'Debug a failure:': {
    replay: async () => (await import('./usage/replay.ts')).replayCommand,
    show: async () => (await import('./usage/show.ts')).showCommand,
    why: async () => (await import('./usage/why.ts')).whyCommand,
    shrink: async () => (await import('./usage/shrink.ts')).shrinkCommand,
    at: async () => (await import('./usage/at.ts')).atCommand,
    diff: async () => (await import('./usage/diff.ts')).diffCommand,
    confirm: async () => (await import('./usage/confirm.ts')).confirmCommand,
    serve: async () => (await import('./usage/serve.ts')).serveCommand,
  },
  'Run in CI:': {
    save: async () => (await import('./usage/save.ts')).saveCommand,
    regress: async () => (await import('./usage/regress.ts')).regressCommand,
    accept: async () => (await import('./usage/accept.ts')).acceptCommand,
  },
  'Set up:': {
    doctor: async () => (await import('./usage/doctor.ts')).doctorCommand,
    images: async () => (await import('./usage/images.ts')).imagesCommand,
    worker: async () => (await import('./usage/worker.ts')).workerCommand,
    mcp: async () => (await import('./usage/mcp.ts')).mcpCommand,
  },
  [OTHER_COMMANDS]: {
    list: async () => (await import('./usage/list.ts')).listCommand,
    explain: async () => (await import('./usage/explain.ts')).explainCommand,
    convert: async () => (await import('./usage/convert.ts')).convertCommand,
    schema: async () => (await import('./usage/schema.ts')).schemaCommand,
  },
};

/** Loads the command that the line starts with. If there is no such command, loads all commands, for help and suggestions. */
function commandsFor([first]: readonly string[]): Promise<{ heading: string; add: AddCommand }[]> {
  const all = Object.entries(GROUPS).flatMap(([heading, loaders]) =>
    Object.entries(loaders).map(([name, load]) => ({ heading, name, load })),
  );
  const named = all.filter(({ name }) => name === first);
  return Promise.all(
    (named.length > 0 ? named : all).map(async ({ heading, load }) => ({ heading, add: await load() })),
  );
}

/** Runs a parsed command in a container and returns its exit code. Returns undefined if the command should run locally. */
export type Delegate = (
  command: Command,
  line: readonly string[],
  terminal: Terminal,
) => Promise<number | undefined>;

/** Thrown to stop a command from running here after it was delegated. */
class Delegated extends Error {}

/** Runs one command line and returns the exit code. */
export async function run(line: readonly string[], output: Terminal, delegate?: Delegate): Promise<number> {
  const terminal = guarded(output);
  // An earlier command of this process may have replayed a run.
  useRecordedCpu(undefined);
  // The flag may precede any command, as it does in the commands that Momus prints from a container.
  const argv = line[0] === IN_CONTAINER_FLAG ? line.slice(1) : line;
  if (argv.length === 1 && VERSION_FLAGS.includes(argv[0]!)) {
    terminal.out(VERSION);
    return EXIT.valid;
  }
  let code: number = EXIT.valid;
  const finish: SetExitCode = (exitCode) => {
    code = exitCode;
  };
  const program = await programFor(argv, terminal, finish);
  if (argv.length === 0) {
    program.outputHelp();
    return EXIT.usage;
  }
  program.hook('preAction', async (_, command) => {
    const delegatedCode = await delegate?.(command, line, terminal);
    if (delegatedCode === undefined) return;
    finish(delegatedCode);
    throw new Delegated();
  });
  try {
    if (argv[0] === 'help' && argv[1] !== undefined)
      choose(
        argv[1],
        program.commands.map((command) => command.name()),
        'help',
      );
    await program.parseAsync(argv, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof Delegated) return code;
    if (error instanceof NeedsRoot) return runAgainAsRoot();
    return reportError(error, program, argv, terminal);
  }
}

/** Builds the commander program with the command that the line starts with, or else with all commands. */
export async function programFor(
  argv: readonly string[],
  terminal: Terminal,
  finish: SetExitCode,
): Promise<Command> {
  const program = new Command('momus')
    .description('Tests distributed systems under faults and checks their histories for consistency.')
    .version(VERSION, '-v, --version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .commandsGroup(OTHER_COMMANDS)
    .helpCommand('help [command]', 'print help for a command')
    .configureHelp({ helpWidth: terminal.width })
    .configureOutput({
      writeOut: (text) => terminal.out(reflowHelp(text.trimEnd(), terminal.width)),
      writeErr: (text) => terminal.out(reflowHelp(text.trimEnd(), terminal.width)),
      outputError: () => {},
    })
    .addHelpText('after', EXAMPLES)
    .exitOverride();
  for (const { heading, add } of await commandsFor(argv))
    add(program.commandsGroup(heading), terminal, finish);
  return program;
}

/** Prints a concise message for an error, and returns its exit code. */
function reportError(error: unknown, program: Command, argv: readonly string[], terminal: Terminal): number {
  const momus = terminal.paintErr.red('momus:');
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) return EXIT.valid;
    const message = printable(error.message.replace('\n(Did', ' (did'))
      .replace(/^error: /, '')
      .replace(/\.$/, '');
    const command = program.commands.find((candidate) => candidate.name() === argv[0]);
    const commandPrefix = command === undefined ? '' : `${command.name()} `;
    terminal.err(`${momus} ${message}; see ${terminal.momus} ${commandPrefix}--help`);
    return EXIT.usage;
  }
  if (isUserError(error)) {
    for (const line of error.message.split('\n')) terminal.err(`${momus} ${line}`);
    return EXIT.usage;
  }
  terminal.err(`${momus} ${describeError(error)}`);
  if (blameOf(error) === 'servers') return EXIT.crash;
  if (error instanceof InvariantError)
    terminal.err(`The command was: ${terminal.momus} ${argv.map(quoted).join(' ')}`);
  terminal.err(`momus ${VERSION} on Node ${process.version} failed; please report it with the lines above`);
  return EXIT.crash;
}
