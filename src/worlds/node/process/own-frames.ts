import { fileURLToPath } from 'node:url';
import type { ProgramPaths } from '../files/program-paths.ts';
import { withoutSourceUrls } from '../modules/source-urls.ts';
import { INITIAL_STACK_LIMIT, VISIBLE_STACK_DEPTH } from '../realm/globals.ts';
import type { Untyped } from '../realm/internals.ts';
import { memoize } from '../realm/memoize.ts';

/** The directory of Momus's own modules. */
const MOMUS = fileURLToPath(new URL('../../..', import.meta.url));
/** The module that calls into programs. `scripts/build-packs.mjs` preserves the file names of `CALLER` and `REALM`. */
const CALLER = /[\\/]current-process\.\w+/;
/** The module whose function `drain` runs microtasks. */
const REALM = /[\\/]realm\.\w+/;

/**
 * Removes the simulator's frames from a stack, so that a program sees what it would on a real machine. Below the point
 * where the simulator called the program, only async frames are kept, and only during a microtask of the program's
 * realm. They are the program's own functions that await the current one.
 */
export function withoutSimulator(
  trace: readonly NodeJS.CallSite[],
  limit: unknown,
  paths: ProgramPaths,
): NodeJS.CallSite[] {
  // Modules of Momus that a program imports have fixed paths.
  const imported = paths.seen(MOMUS);
  const kept: NodeJS.CallSite[] = [];
  let isBelow = false;
  let inMicrotask = false;
  for (const frame of trace) {
    const file = fileOf(frame);
    const isOwn = file.startsWith(MOMUS) || file.startsWith(imported);
    isBelow ||= isOwn && CALLER.test(file);
    inMicrotask ||= isOwn && REALM.test(file) && frame.getFunctionName() === 'drain';
    if (isBelow) {
      if (inMicrotask && (frame as AsyncCallSite).isAsync()) kept.push(frame);
    } else if (!isOwn) kept.push(frame);
    // Also drop the `node:vm` frame of the empty script that drains microtasks.
    else if (fileOf(kept.at(-1)) === 'node:vm') kept.pop();
  }
  return limit === INITIAL_STACK_LIMIT ? kept.slice(0, VISIBLE_STACK_DEPTH) : kept;
}

/** Formats a stack with the realm's own function, or as V8 does if there is none yet. */
export function formatStack(
  describe: Untyped,
  global: unknown,
  error: unknown,
  frames: readonly NodeJS.CallSite[],
): unknown {
  return withoutSourceUrls(
    describe?.(global, error, frames) ?? `${error}\n    at ${frames.join('\n    at ')}`,
  );
}

/** Cuts a stack where the simulator called the innermost program. The frames below belong to suspended processes. */
export function withoutOthers(stack: string): string {
  const lines = stack.split('\n');
  const end = lines.findIndex(
    (line) => line.includes('at runAs ') && line.includes(MOMUS) && CALLER.test(line),
  );
  const own = lines.slice(0, end < 0 ? undefined : end);
  return own.filter((line) => !line.includes(MOMUS)).join('\n');
}

/** `isAsync` is missing from the types of Node 20. */
interface AsyncCallSite extends NodeJS.CallSite {
  isAsync(): boolean;
}

const pathOf = memoize((url) => fileURLToPath(url));

function fileOf(frame: NodeJS.CallSite | undefined): string {
  const file = frame?.getFileName() ?? '';
  return file.startsWith('file:') ? pathOf(file) : file;
}
