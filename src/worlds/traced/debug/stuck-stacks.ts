import type { Stacks } from '../../../../histories/stuck-events.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { WAITING_FOR_CHILDREN } from '../kernel/interruptions.ts';
import type { VirtualKernel } from '../kernel/machine.ts';
import type { LinuxProcess } from '../kernel/process.ts';
import { callStack } from '../sites/call-stack.ts';
import { demangle } from '../symbols/demangle.ts';
import { CALL_NAMES } from '../trace/calls.ts';
import { goroutinesOf } from './go/goroutines.ts';

/** A thread or goroutine. */
interface Task {
  readonly noun: 'thread' | 'goroutine';
  readonly process: string;
  readonly id: number;
  readonly state: string;
  readonly functions: readonly string[];
  readonly frames: readonly string[];
}

/** The functions of glibc, musl and Go in which a task waits for a lock. */
const LOCK_FUNCTION =
  /^_*(?:lll_lock_wait|pthread_(?:mutex_lock|rwlock_(?:rd|wr)lock))|^sync\.(?:\(\*(?:RW)?Mutex\)\.(?:R?Lock|lockSlow)|runtime_Semacquire(?:RW)?Mutex)/;
const LIBRARY_FUNCTION = /^(?:runtime\.|sync\.|internal\/|syscall|pthread_|sem_|futex|std::|_|$)/;

const MAX_FRAMES = 12;
const MAX_STACKS = 12;
const MAX_IDS = 5;

/**
 * Whether no request and no timer can wake any thread of a machine: all wait on a futex without a timeout. A wrapper that only waits for
 * its child is ignored.
 */
export function isFrozen({ processes, futexes, paused }: VirtualKernel): boolean {
  const threads = [...processes.values()]
    .flatMap(({ threads }) => [...threads])
    .filter(({ isWaiting, call }) => !(isWaiting && WAITING_FOR_CHILDREN.has(call)));
  return (
    !paused &&
    threads.length > 0 &&
    threads.every((thread) => futexes.isWaiting(thread) && !thread.hasDeadline)
  );
}

/**
 * Records which tasks of a machine wait for a lock. Returns a function to call later for the stacks. Tasks that then still wait at the
 * same place are deadlocked, if there are at least `least`.
 */
export function sampleStacks(machine: VirtualKernel, least = 1): () => Stacks {
  const keyOf = ({ process, id, frames }: Task) => `${process} ${id} ${frames}`;
  const earlier = new Set(tasksOf(machine).filter(waitsForLock).map(keyOf));
  return () => {
    const tasks = tasksOf(machine);
    const isAll = isFrozen(machine);
    const waiters = tasks.filter((task) => earlier.has(keyOf(task)));
    const lines = format([...waiters, ...tasks.filter((task) => !waiters.includes(task))]);
    if (!isAll && waiters.length < least) return { lines };
    const places = (waiters.length > 0 ? waiters : tasks).flatMap(
      ({ functions }) => functions.find((name) => !LIBRARY_FUNCTION.test(name)) ?? [],
    );
    const noun = waiters[0]?.noun;
    const some =
      waiters.length === 1 ? `a ${noun} waits for a lock` : `${waiters.length} ${noun}s wait for locks`;
    return {
      lines,
      deadlock: { waiters: isAll ? 'all threads wait for locks' : some, place: places.sort()[0] },
    };
  };
}

function waitsForLock({ functions }: Task): boolean {
  return functions.some((name) => LOCK_FUNCTION.test(name));
}

function tasksOf({ processes }: VirtualKernel): Task[] {
  const started = [...processes.values()].filter(({ isNew }) => !isNew);
  return outside(() => started.flatMap(tasksOfProcess));
}

function tasksOfProcess({ threads, program, id: pid }: LinuxProcess): Task[] {
  const process = `${program} (pid ${pid})`;
  const [first] = threads;
  const goroutines = first === undefined || globalThis.process.arch !== 'x64' ? null : goroutinesOf(first);
  if (goroutines !== null)
    return goroutines.flatMap(({ id, state, frames: all }) => {
      const frames = all.filter(({ name }) => !name.startsWith('runtime.')).slice(0, MAX_FRAMES);
      if (frames.length === 0) return [];
      const texts = frames.map(({ name, file, line }) => `${name} at ${file.split('/').at(-1)}:${line}`);
      return [
        { noun: 'goroutine', process, id, state, functions: frames.map(({ name }) => name), frames: texts },
      ];
    });
  return [...threads].map((thread) => {
    const frames = callStack(thread);
    const functions = frames.map((frame) => demangle(frame.function ?? ''));
    return {
      noun: 'thread',
      process,
      id: thread.id,
      state: thread.isWaiting ? `in ${CALL_NAMES.get(thread.call) ?? 'a system call'}` : 'running',
      functions,
      frames: frames.map(({ module, offset }, i) =>
        functions[i] === '' ? `${module}+0x${offset.toString(16)}` : `${functions[i]} in ${module}`,
      ),
    };
  });
}

/** Formats the stacks in order. Tasks with equal stacks are listed together. */
function format(tasks: readonly Task[]): string[] {
  const byStack = new Map<string, Task[]>();
  for (const task of tasks) {
    const key = `${task.process} ${task.state} ${task.frames}`;
    byStack.set(key, [...(byStack.get(key) ?? []), task]);
  }
  const groups = [...byStack.values()];
  const lines = groups.slice(0, MAX_STACKS).flatMap((group) => {
    const { noun, process, state, frames } = group[0]!;
    const ids = group.slice(0, MAX_IDS).map(({ id }) => id);
    const more = group.length > MAX_IDS ? ` and ${group.length - MAX_IDS} more` : '';
    const title = `${noun}${group.length > 1 ? 's' : ''} ${ids.join(', ')}${more} of ${process} [${state}]`;
    return [title, ...frames.map((frame) => `  ${frame}`)];
  });
  const omitted = groups.length - MAX_STACKS;
  return omitted > 0 ? [...lines, `and ${omitted} more; momus replay --stacks shows all`] : lines;
}
