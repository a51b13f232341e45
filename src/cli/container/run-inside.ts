import type { Readable, Writable } from 'node:stream';
import type { Computer } from './computer.ts';
import { Container, ENGINE_SOCKET } from './container.ts';
import { passedVariables, variableFlags } from './environment.ts';
import { CACHE } from './image.ts';
import { containerPath } from './paths.ts';
import type { Prepared } from './prepare.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** A Momus command line to run in the container. */
export interface InnerCommand {
  readonly args: readonly string[];
  /** Environment variables in addition to the user's. */
  readonly variables: Readonly<Record<string, string>>;
  readonly readsInput: boolean;
}

/**
 * How a command in the container ended. `code` is undefined if the engine failed, because the engine's exit codes would
 * look like verdicts.
 */
export interface CommandOutcome {
  readonly code: number | undefined;
  readonly wasSignalled: boolean;
}

/** Runs Momus in the container with the terminal and the signals of this process, and then removes the container. */
export async function runInside(
  { container, program }: Prepared,
  command: InnerCommand,
  computer: Computer,
): Promise<CommandOutcome> {
  const { stdin, stdout, stderr } = process;
  // A TTY merges stdout and stderr, so use one only if all three streams are terminals here.
  const hasTerminal = [stdin, stdout, stderr].every(({ isTTY }) => isTTY);
  const variables = {
    HOME: '/tmp',
    XDG_CACHE_HOME: CACHE,
    MOMUS_ENGINE_OUTSIDE: ENGINE_SOCKET,
    // Only the test runs in the container, and a rootless engine denies the filter.
    MOMUS_OTHER_ACCOUNTS: 'allow',
    ...command.variables,
  };
  const flags = [
    ...(hasTerminal ? ['--interactive', '--tty'] : command.readsInput ? ['--interactive'] : []),
    ...['--workdir', containerPath(computer.cwd, computer.platform)],
    ...variableFlags(variables, passedVariables(computer)),
  ];
  const commandLine = Container.main(['node', program, ...command.args]);
  // Turn off the product tips that Docker prints after a command.
  const env = { DOCKER_CLI_HINTS: 'false' };

  let wasSignalled = false;
  const forwardSignal = (signal: NodeJS.Signals) => {
    wasSignalled = true;
    container.signal(signal);
  };
  for (const signal of SIGNALS) process.on(signal, forwardSignal);
  try {
    // With a TTY, the client forwards Ctrl-C as a character. Without a TTY, Ctrl-C is a signal, so the client is detached to
    // survive it.
    const exec = hasTerminal
      ? container.exec(flags, commandLine, { env, stdio: 'inherit', cleanup: false })
      : container.exec(flags, commandLine, {
          env,
          stdin: command.readsInput ? 'pipe' : 'ignore',
          buffer: false,
          detached: true,
        });
    if (exec.stdin !== null) stdin.pipe(exec.stdin);
    copy(exec.stdout, stdout);
    copy(exec.stderr, stderr);
    const { exitCode } = await exec;
    if (exec.stdin !== null) stdin.destroy();
    return { code: (await container.close()) ? exitCode : undefined, wasSignalled };
  } finally {
    for (const signal of SIGNALS) process.off(signal, forwardSignal);
  }
}

/** Copies output, and keeps draining it if the reader exits (`| head`), so that the command ends with its real exit code. */
function copy(from: Readable | null, to: Writable): void {
  from?.on('data', (chunk) => to.write(chunk));
}
