import { fileURLToPath } from 'node:url';

/** One call on a stack. */
export interface Frame {
  /** Function name, such as `P.onRequest`. Empty at the top level of a module. */
  readonly called: string;
  /** Absolute path. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly of: 'user' | 'package' | 'momus';
}

/** The root directory of Momus's own modules, whether source or compiled. */
const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Matches Momus's own code under `ROOT`. The bundled systems under test count as user code. */
const OWN_CODE = /^(src[\\/](?!systems[\\/])|histories[\\/]|checkers[\\/]|nemeses[\\/]|workloads[\\/])/;

/** `ROOT` as simulated programs see it. */
const FIXED_ROOT = /^\/_momus\/_\/_\/momus\/(dist\/)?/;

const FRAME = /^\s+at (?:async )?(?:(.*?) \()?((?:file:\/\/|\/|[A-Za-z]:[\\/]).*?):(\d+):(\d+)\)?$/;

/**
 * Parses an error's stack into frames, innermost first, omitting Node's internals. The error's `message` is skipped,
 * because it may quote another stack.
 */
export function framesOf(stack: string, message: string): readonly Frame[] {
  const calls = stack.slice(Math.max(0, stack.indexOf(message)) + message.length);
  return calls.split('\n').flatMap((line) => {
    const [, called = '', location, row, column] = FRAME.exec(line) ?? [];
    const file = location === undefined ? undefined : pathOf(location);
    if (file === undefined) return [];
    return { called: nameOf(called), file, line: Number(row), column: Number(column), of: ownerOf(file) };
  });
}

/** Whether a path or a file URL on a stack is that of Momus's own code. */
export function isOwnCode(location: string): boolean {
  return ownerOf(pathOf(location) ?? '') === 'momus';
}

/** Converts a location to a path, without the query that loaders append: `register.ts?namespace=1`. */
function pathOf(location: string): string | undefined {
  const [path = ''] = location.split('?');
  if (!path.startsWith('file:')) return path;
  try {
    return fileURLToPath(path);
  } catch {
    return undefined;
  }
}

/** Drops uninformative names, such as `Object.<anonymous>` for the top level of a CommonJS module. */
function nameOf(called: string): string {
  return called.includes('<anonymous>') ? '' : called;
}

function ownerOf(file: string): Frame['of'] {
  const root = file.startsWith(ROOT) ? ROOT : FIXED_ROOT.exec(file)?.[0];
  if (root !== undefined && OWN_CODE.test(file.slice(root.length))) return 'momus';
  return /[\\/]node_modules[\\/]/.test(file) ? 'package' : 'user';
}
