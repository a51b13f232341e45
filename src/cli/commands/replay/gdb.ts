import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { inSeconds } from '../../../core/world/nanos.ts';
import { type GdbMessage, type GdbTask, type ProcessName, processText } from '../../../debug/gdb/messages.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { InspectedReplay } from './inspect.ts';
import { momentOf, nothingSelected, pathArgument, requireTraced } from './traced-run.ts';

const SERVER_MODULE = new URL('../../../debug/gdb/serve-gdb.js', import.meta.url).href;

/** The usual port of gdb stubs, such as QEMU's. */
const DEFAULT_PORT = 1234;

/** Sets up `--gdb`, or returns undefined without the flag. Throws a `UsageError` if the run has no traced programs. */
export async function gdbServer(
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  flags: ReplayFlags,
  terminal: Terminal,
): Promise<InspectedReplay | undefined> {
  const { gdb, node, process: name } = flags;
  if (gdb === undefined) return undefined;
  requireTraced('--gdb', resolved, node);
  const port = parsePort(gdb === true ? '' : gdb);
  const at = await momentOf('--gdb', flags.at, resolved, recorded, 'begun');
  const violation =
    recorded?.valid === false ? await momentOf('--gdb', undefined, resolved, recorded) : undefined;
  const task: GdbTask = { port, node, process: name, violation };
  let running: readonly ProcessName[] | undefined;
  let hasWaited = false;
  let error: string | undefined;
  const onGdbMessage = (message: GdbMessage) => {
    if ('error' in message) error = message.error;
    else if ('port' in message) {
      hasWaited = true;
      terminal.err(
        `${processText(message.process)} is paused at ${inSeconds(message.at)} until gdb attaches:\n  gdb ${pathArgument(message.executable)} -ex 'set sysroot /' -ex 'target remote 127.0.0.1:${message.port}'`,
      );
    } else if ('running' in message) running = message.running;
    else
      error = `choose one process with --node or --process: ${message.ambiguous.map(processText).join(', ')}`;
  };
  return {
    listeners: {
      halt: { at, module: SERVER_MODULE, task },
      onMessage(message, reply) {
        onGdbMessage(message as GdbMessage);
        reply(null);
      },
    },
    explain: (thrown) => (error === undefined ? thrown : new UsageError(`--gdb: ${error}`)),
    end() {
      if (!hasWaited) throw new UsageError(`--gdb: ${error ?? nothingSelected(task, at, running)}`);
    },
  };
}

function parsePort(text: string): number {
  if (text === '') return DEFAULT_PORT;
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new UsageError(
    `--gdb: ${inQuotes(text)} is not a port; give only a port number, because the gdb server always listens on 127.0.0.1`,
  );
}
