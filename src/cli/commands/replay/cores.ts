import { basename, dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { temporaryDirectory } from '../../../core/runtime/temporary-directory.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inSeconds, type Nanos } from '../../../core/world/nanos.ts';
import {
  type Core,
  type CoreNews,
  type CoreTask,
  type ProcessName,
  processText,
} from '../../../run/native/messages.ts';
import { requireGdb, stacksOf } from '../../../run/native/stacks.ts';
import { judgedRun, readMoment } from '../../../run/past/moment.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { debuggerFlagIn } from './debugger-flags.ts';
import type { InspectedReplay } from './inspect.ts';
import { nothingSelected, requireTraced } from './traced-run.ts';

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
  const task: CoreTask = { at, folder, node, process: name };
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
          if (core !== undefined) print(`  gdb ${shown(one.executable)} ${shown(one.file)}`);
        }
        print('');
      } finally {
        temporary?.remove();
      }
    },
  };
}

async function momentOf(
  flag: string,
  at: string | undefined,
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
): Promise<Nanos> {
  if (at === undefined && recorded?.valid === true)
    throw new UsageError(`${flag}: this run has no violation; choose a moment, as in --at 2.5s`);
  return readMoment(at ?? 'violation', '--at', () => judgedRun(resolved, recorded));
}

/** A path as an argument of a shell command. */
function shown(path: string): string {
  const short = relative('.', path);
  return quoted(short.startsWith('..') ? path : short);
}
