import { resolve } from 'node:path';
import type { Command } from 'commander';
import { UsageError } from '../../core/errors/usage-error.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { DEFAULT_STORE, Store } from '../../store/store.ts';
import { addressIn } from '../commands/replay/inspect.ts';
import { type Computer, thisComputer } from '../container/computer.ts';
import { type Note, nodeImage, nodeImageName } from '../container/image.ts';
import { prepareContainer, settingsFor } from '../container/prepare.ts';
import { runInside } from '../container/run-inside.ts';
import { findRunner, type Runner } from '../container/runner.ts';
import { whyContainerCannotTrace } from '../container/tracing.ts';
import { Tunnel } from '../container/tunnel.ts';
import { choose } from '../flags/choose.ts';
import { IN_CONTAINER_FLAG, type ReplayFlags, type ServeFlags } from '../flags/flags.ts';
import { readCount } from '../flags/read-count.ts';
import { DEFAULT_PORT } from '../serve/serve-store.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { innerArgs, pathsIn, sharedFor } from './command-line.ts';
import { type Needs, needsOf } from './needs.ts';

/** Values of MOMUS_CONTAINER. */
const MODES = ['as-needed', 'never'];

/** Exit code with which `git bisect run` skips a commit. */
const BISECT_SKIPS = 125;

/**
 * Runs a command line in a container, if the user requested that or if the command needs Linux on another platform.
 * Returns the exit code, or undefined if the command should run locally. Rejects with a `UsageError`.
 */
export async function delegate(
  command: Command,
  argv: readonly string[],
  terminal: Terminal,
  computer = thisComputer(),
): Promise<number | undefined> {
  const isRequested = command.opts().inContainer === true || argv[0] === IN_CONTAINER_FLAG;
  const defaultMode = computer.platform === 'linux' ? 'never' : 'as-needed';
  const isAutomatic =
    choose(computer.env.MOMUS_CONTAINER || defaultMode, MODES, 'MOMUS_CONTAINER') === 'as-needed';
  if (!isRequested && !isAutomatic) return undefined;
  if (command.name() === 'doctor') {
    if (command.opts().host !== undefined) return undefined;
    const { examineContainer } = await import('../commands/doctor/container.ts');
    return examineContainer(command.args, command.opts(), terminal, computer);
  }
  const needs = await needsOf(command, computer.platform);
  if (!isRequested && needs.reasons.length === 0 && !needs.simulatesNode) return undefined;
  if (needs.usesHosts || command.opts().queue !== undefined)
    throw new UsageError(
      `the container has no network, so it cannot reach your hosts or a queue; run this command without ${IN_CONTAINER_FLAG}`,
    );
  const note: Note = (text) => terminal.err(terminal.paintErr.dim(text));
  const runner = await findRunner(computer);
  const context = typeof runner === 'string' ? undefined : { needs, runner, computer, note };
  const subject =
    needs.reasons.join(', ') ||
    (needs.simulatesNode ? 'a Node program under test on Windows' : IN_CONTAINER_FLAG);
  const obstacle =
    context === undefined
      ? [`${subject}: needs a Linux container, but ${runner}`]
      : await whyNoTracing(subject, context);
  if (obstacle !== undefined) {
    if (isRequested || !needs.hasEmulators || (needs.simulatesNode && context === undefined))
      throw new UsageError(obstacle);
    const fallbackNote = 'emulators run instead; --world sim selects them without this note';
    terminal.err(terminal.paintErr.yellow(`${[...obstacle.slice(0, 2), fallbackNote].join('\n')}\n`));
    if (!needs.simulatesNode) return undefined;
  }
  // The commands that Momus prints must also run in the container.
  const momus = isRequested ? `${terminal.momus} ${IN_CONTAINER_FLAG}` : terminal.momus;
  return runInContainer(command, argv, context!, { ...terminal, momus });
}

/**
 * Checks that the engine supports virtual time, if the command needs it. If not, returns lines with the reason and the
 * alternatives.
 */
async function whyNoTracing(
  subject: string,
  { needs, runner, computer, note }: ContainerContext,
): Promise<string[] | undefined> {
  // Skip the check on x86-64: it nearly always passes, and Momus in the container checks again. On arm64, the image may be an
  // emulated x86-64 image.
  if (!needs.traces || needs.reasons.length === 0 || runner.arch === 'x64') return undefined;
  const node = await nodeImage(runner.engine, nodeImageName(settingsFor(computer)), note);
  const unsupported = await whyContainerCannotTrace(runner, computer, node.name);
  if (unsupported === undefined) return undefined;
  return [
    `${subject}: no virtual time in ${runner.name}: ${unsupported}`,
    '--world linux runs the real programs in that engine in real time, where a seed does not reproduce the run',
    '--world sim runs Node programs in virtual time, with emulators for PostgreSQL, Redis and MQTT',
  ];
}

interface ContainerContext {
  readonly needs: Needs;
  readonly runner: Runner;
  readonly computer: Computer;
  readonly note: Note;
}

async function runInContainer(
  command: Command,
  argv: readonly string[],
  { needs, runner, computer, note }: ContainerContext,
  terminal: Terminal,
): Promise<number> {
  const { store = DEFAULT_STORE, bisect } = command.opts<ReplayFlags>();
  // Create the store first, or its whole parent directory would be mounted.
  if (store !== DEFAULT_STORE && ['test', 'campaign', 'regress'].includes(command.name()))
    new Store(store).prepare();
  const summary = computer.env.GITHUB_STEP_SUMMARY;
  const paths = [...pathsIn(command), ...(summary ? [{ typed: summary, use: 'reads' } as const] : [])];
  const requirements = {
    ...needs,
    shared: sharedFor(paths, computer),
    outputs: paths.map(({ typed }) => resolve(computer.cwd, typed)),
  };
  const port = await openTunnel(command);
  try {
    const args = innerArgs(argv, paths, port === undefined ? [] : [port.flag], computer.platform);
    const prepared = await prepareContainer(requirements, runner, computer, note);
    port?.tunnel.connectTo(prepared.container);
    const colours = Math.min(terminal.paint.level, terminal.paintErr.level);
    const variables = {
      MOMUS_CONTAINER: 'never',
      MOMUS_CALLED_AS: terminal.momus,
      ...(colours > 0 && { FORCE_COLOR: String(colours) }),
    };
    const { code, wasSignalled } = await runInside(
      prepared,
      { args, variables, readsInput: command.name() === 'at' },
      computer,
    );
    // Accept only Momus's own exit codes, except from `momus at`, which passes on the exit code of an arbitrary command.
    const isMomusCode = command.name() === 'at' || [...Object.values(EXIT), BISECT_SKIPS].includes(code!);
    if (code !== undefined && isMomusCode) return code;
    if (wasSignalled) return EXIT.interrupted;
    terminal.err(
      `${terminal.paintErr.red('momus:')} the container stopped before the command finished${code === undefined ? '' : ` (exit code ${code})`}; check that ${runner.name} is still running and has enough memory`,
    );
    return bisect ? BISECT_SKIPS : EXIT.crash;
  } finally {
    port?.tunnel.close();
  }
}

/** Opens a tunnel for the port of `serve` or the debugger, and returns the flag for the same port in the container. */
async function openTunnel(command: Command): Promise<{ tunnel: Tunnel; flag: string } | undefined> {
  const { port, inspect, gdb } = command.opts<ServeFlags & ReplayFlags>();
  if (gdb !== undefined)
    throw new UsageError(
      '--gdb: gdb cannot reach a run in a container, or its files; use --stacks, or a Linux host',
    );
  if (command.name() === 'serve') {
    const tunnel = await Tunnel.open(
      port === undefined ? [DEFAULT_PORT, 0] : [readCount(port, '--port', 65_535)],
    );
    return { tunnel, flag: `--port=${tunnel.port}` };
  }
  if (inspect === undefined) return undefined;
  const address = addressIn(inspect === true ? '' : inspect);
  if (!['127.0.0.1', 'localhost'].includes(address.host))
    throw new UsageError(
      '--inspect: in a container, the debugger listens only on 127.0.0.1; specify only a port',
    );
  const tunnel = await Tunnel.open([address.port]);
  return { tunnel, flag: `--inspect=${tunnel.port}` };
}
