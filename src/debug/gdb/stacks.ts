import { spawnSync } from 'node:child_process';
import { groupBy } from '../../../checkers/history/operations.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Goroutine } from '../../worlds/traced/debug/go/goroutines.ts';
import type { Core } from './messages.ts';

const MAX_FRAMES = 64;
const MAX_IDS = 10;

/** Throws a `UsageError` if gdb is not installed. */
export function requireGdb(): void {
  if (spawnSync('gdb', ['--version'], { stdio: 'ignore' }).status !== 0)
    throw new UsageError(
      '--stacks: needs gdb, which is not on the PATH; install it (apt-get install gdb), or use --core with another debugger',
    );
}

/** The stacks of a process: those of its goroutines if it is a Go program, and otherwise those of its threads. */
export function stacksOf(core: Core): string {
  return core.goroutines === null ? threadStacks(core) : goroutineStacks(core.goroutines);
}

/** Leaves out the runtime's own goroutines, as Go does. Running ones come first, and equal stacks are listed together. */
function goroutineStacks(goroutines: readonly Goroutine[]): string {
  const shown = goroutines
    .filter(
      ({ state, frames }) => state === 'running' || frames.some(({ name }) => !name.startsWith('runtime.')),
    )
    .sort((a, b) => Number(b.state === 'running') - Number(a.state === 'running'));
  const groups = groupBy(shown, ({ state, frames }) => {
    const lines = frames
      .flatMap(({ logical }) => logical)
      .map(({ name, file, line }, i) => `\n  ${`#${i}`.padEnd(3)} ${name} at ${file}:${line}`);
    return `[${state}]${lines.join('')}`;
  });
  return [...groups].map(([stack, group]) => `${titleOf('goroutine', group)} ${stack}`).join('\n');
}

function titleOf(noun: string, group: readonly { readonly id: number | string }[]): string {
  const ids = group.slice(0, MAX_IDS).map(({ id }) => id);
  const more = group.length > MAX_IDS ? ` and ${group.length - MAX_IDS} more` : '';
  return `${noun}${group.length > 1 ? 's' : ''} ${ids.join(', ')}${more}`;
}

/** Gets the thread stacks from gdb. Threads whose stacks differ only in arguments are listed together. */
function threadStacks({ executable, file }: Core): string {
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
    const frames = group.length === 1 ? group[0]!.frames : common;
    return `${titleOf('thread', group)}\n${frames.replace(/^(?=.)/gm, '  ')}`;
  });
  return texts.join('').trimEnd();
}
