import { fileURLToPath } from 'node:url';

/** One call on a stack. */
export interface Frame {
  /** As in `P.onRequest`; empty at the top level of a module. */
  readonly called: string;
  /** Its whole path. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly of: 'user' | 'package' | 'momus';
}

/** The folder of Momus's own modules, as source and compiled. */
const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Momus's own code in that folder, as source or compiled. Systems under test count as programs of a user. */
const MACHINERY = /^(src[\\/](?!systems[\\/])|histories[\\/]|checkers[\\/]|nemeses[\\/]|workloads[\\/])/;

const FRAME = /^\s+at (?:async )?(?:(.*?) \()?((?:file:\/\/|\/|[A-Za-z]:[\\/]).*?):(\d+):(\d+)\)?$/;

/**
 * The frames of an error's stack, innermost first, without those inside Node. `message` is the error's own, which may quote
 * another stack.
 */
export function framesOf(stack: string, message: string): readonly Frame[] {
  const calls = stack.slice(Math.max(0, stack.indexOf(message)) + message.length);
  return calls.split('\n').flatMap((line) => {
    const [, called = '', place, row, column] = FRAME.exec(line) ?? [];
    const file = place === undefined ? undefined : pathOf(place);
    if (file === undefined) return [];
    return { called: nameOf(called), file, line: Number(row), column: Number(column), of: ownerOf(file) };
  });
}

/** Loaders add a query to what they load: `register.ts?namespace=1`. */
function pathOf(place: string): string | undefined {
  const [path = ''] = place.split('?');
  if (!path.startsWith('file:')) return path;
  try {
    return fileURLToPath(path);
  } catch {
    return undefined;
  }
}

/** Without what says nothing: `Object.<anonymous>` is the top level of a CommonJS module. */
function nameOf(called: string): string {
  return called.includes('<anonymous>') ? '' : called;
}

function ownerOf(file: string): Frame['of'] {
  if (file.startsWith(ROOT) && MACHINERY.test(file.slice(ROOT.length))) return 'momus';
  return /[\\/]node_modules[\\/]/.test(file) ? 'package' : 'user';
}
