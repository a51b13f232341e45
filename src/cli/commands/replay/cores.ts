import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { temporaryDirectory } from '../../../core/runtime/temporary-directory.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inSeconds } from '../../../core/world/nanos.ts';
import {
  type Core,
  type CoreNews,
  type CoreTask,
  type ProcessName,
  processText,
} from '../../../run/native/messages.ts';
import { requireGdb, stacksOf } from '../../../run/native/stacks.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { debuggerFlagIn } from './debugger-flags.ts';
import type { InspectedReplay } from './inspect.ts';
import { momentOf, nothingSelected, pathArgument, requireTraced } from './traced-run.ts';

const MODULE = new URL('../../../run/native/dump-cores.js', import.meta.url).href;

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
  const at = await momentOf(flag, flags.at, resolved, recorded);
  const beside = recorded
    ? join(dirname(recorded.specFile), 'cores')
    : `${basename(run).replace(/\.ya?ml$/, '')}.cores`;
  const temporary = core === undefined ? temporaryDirectory('momus-cores-') : undefined;
  const folder = temporary?.path ?? resolve(core === true ? beside : core!);
  const task: CoreTask = { at, folder, stacks: stacks ?? false, node, process: name };
  const cores = new Map<string, Core>();
  let running: readonly ProcessName[] | undefined;
  let error: string | undefined;
  // With --json, stdout has only the JSON.
  const print = flags.json ? terminal.err : terminal.out;
  return {
    listeners: {
      halt: { at: 0, module: MODULE, task },
      onRestart: () => cores.clear(),
      onMessage(message) {
        const news = message as CoreNews;
        if ('core' in news) cores.set(news.core.file, news.core);
        else if ('running' in news) running = news.running;
        else error ??= news.error;
      },
    },
    end() {
      try {
        if (error !== undefined) throw new UsageError(`${flag}: ${error}`);
        if (cores.size === 0) throw new UsageError(`${flag}: ${nothingSelected(task, at, running)}`);
        for (const one of cores.values()) {
          const death = one.death === undefined ? '' : `, ${one.death}`;
          print(terminal.paint.bold(`${processText(one)} at ${inSeconds(one.at)}${death}`));
          if (stacks) print(stacksOf(one).replace(/^(?=.)/gm, '  '));
          if (core !== undefined) print(`  gdb ${pathArgument(one.executable)} ${pathArgument(one.file)}`);
        }
        print('');
      } finally {
        temporary?.remove();
      }
    },
  };
}
