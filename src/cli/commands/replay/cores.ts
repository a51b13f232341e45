import { basename, dirname, join, resolve } from 'node:path';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { temporaryDirectory } from '../../../core/runtime/temporary-directory.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inSeconds } from '../../../core/world/nanos.ts';
import {
  type Core,
  type CoreMessage,
  type CoreTask,
  type ProcessName,
  processText,
} from '../../../debug/gdb/messages.ts';
import { requireGdb, stacksOf } from '../../../debug/gdb/stacks.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { debuggerFlagIn } from './debugger-flags.ts';
import type { InspectedReplay } from './inspect.ts';
import { momentOf, nothingSelected, pathArgument, requireTraced } from './traced-run.ts';

const DUMPER_MODULE = new URL('../../../debug/gdb/dump-cores.js', import.meta.url).href;

/** Sets up `--core` and `--stacks`, or returns undefined without them. Throws a `UsageError` if the run has no traced programs. */
export async function coreDumper(
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  run: string,
  flags: ReplayFlags,
  terminal: Terminal,
): Promise<InspectedReplay | undefined> {
  const { core, stacks, node, process: name } = flags;
  if (core === undefined && !stacks) return undefined;
  const flag = debuggerFlagIn(flags)!;
  requireTraced(flag, resolved, node);
  if (stacks) requireGdb();
  const at = await momentOf(flag, flags.at, resolved, recorded).catch((error) => {
    if (error instanceof StartError) return null;
    throw error;
  });
  const defaultFolder = recorded
    ? join(dirname(recorded.specFile), 'cores')
    : `${basename(run).replace(/\.ya?ml$/, '')}.cores`;
  const temporary = core === undefined ? temporaryDirectory('momus-cores-') : undefined;
  const folder = temporary?.path ?? resolve(core === true ? defaultFolder : core!);
  const task: CoreTask = { at, folder, stacks: stacks ?? false, node, process: name };
  const cores = new Map<string, Core>();
  let running: readonly ProcessName[] | undefined;
  let error: string | undefined;
  // With --json, stdout is reserved for the JSON.
  const print = flags.json ? terminal.err : terminal.out;
  return {
    listeners: {
      halt: { at: 0, module: DUMPER_MODULE, task },
      onRestart: () => cores.clear(),
      onMessage(message) {
        const event = message as CoreMessage;
        if ('core' in event) cores.set(event.core.file, event.core);
        else if ('running' in event) running = event.running;
        else error ??= event.error;
      },
    },
    showsFailedStart: at === null,
    end() {
      try {
        if (error !== undefined) throw new UsageError(`${flag}: ${error}`);
        if (cores.size === 0 && at !== null)
          throw new UsageError(`${flag}: ${nothingSelected(task, at, running)}`);
        for (const dump of cores.values()) {
          const death = dump.death === undefined ? '' : `, ${dump.death}`;
          print(terminal.paint.bold(`${processText(dump)} at ${inSeconds(dump.at)}${death}`));
          if (stacks) print(stacksOf(dump).replace(/^(?=.)/gm, '  '));
          if (core !== undefined) print(`  gdb ${pathArgument(dump.executable)} ${pathArgument(dump.file)}`);
        }
        print('');
      } finally {
        temporary?.remove();
      }
    },
  };
}
