import { spawnSync } from 'node:child_process';
import { groupBy } from '../../../checkers/history/operations.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Core } from './messages.ts';

const MAX_FRAMES = 64;

/** Throws a `UsageError` if gdb is not installed. */
export function requireGdb(): void {
  if (spawnSync('gdb', ['--version'], { stdio: 'ignore' }).status !== 0)
    throw new UsageError(
      '--stacks: needs gdb, which is not on the PATH; install it (apt-get install gdb), or use --core with another debugger',
    );
}

/** The stacks of all threads in a core file, from gdb. Threads whose stacks differ only in arguments are listed together. */
export function stacksOf({ executable, file }: Core): string {
  const settings = [
    'auto-load off',
    'debuginfod enabled off',
    'print frame-arguments scalars',
    'print entry-values no',
    'width 0',
  ];
  const args = [
    ...['-nx', '-batch', ...settings.flatMap((setting) => ['-iex', `set ${setting}`])],
    ...['-ex', `thread apply all -ascending -c backtrace ${MAX_FRAMES}`, '-se', executable, '-c', file],
  ];
  const { stdout, stderr } = spawnSync('gdb', args, { encoding: 'utf8', maxBuffer: 1 << 28 });
  const threads = [...stdout.matchAll(/^Thread \d+ .*LWP (\d+).*\n((?:.+\n)*)/gm)].map(([, id, frames]) => ({
    id: id!,
    frames: frames!.replace(/^(#\d+ +)0x\w+ in (?!\?\?)/gm, '$1'),
  }));
  if (threads.length === 0)
    throw new UsageError(`--stacks: gdb could not read the core file: ${stderr.trim()}`);
  const groups = groupBy(threads, ({ frames }) => frames.replace(/ \(\w+=.*\)(?= at | from |$)/gm, ' (...)'));
  const texts = [...groups].map(([common, group]) => {
    const [title, frames] = group.length === 1 ? ['thread', group[0]!.frames] : ['threads', common];
    return `${title} ${group.map(({ id }) => id).join(', ')}\n${frames.replace(/^(?=.)/gm, '  ')}`;
  });
  return texts.join('').trimEnd();
}
