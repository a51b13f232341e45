import { fileURLToPath } from 'node:url';
import type { MessagePort } from 'node:worker_threads';
import { statsAt } from '../../core/runtime/stats-at.ts';

/** A file of the user's that was imported, with a stamp of its version. */
export interface Followed {
  readonly file: string;
  readonly stamp: string;
}

/** The result of Node's resolve hooks, which a hook may change. */
interface Resolved {
  readonly url: string;
  readonly format?: string | null | undefined;
}

interface Context {
  readonly parentURL?: string | undefined;
}

/** Momus's own modules are never loaded anew. */
const ROOT = new URL('../../..', import.meta.url).href;

/** The module format of TypeScript, where Node can run it itself. */
const TYPESCRIPT =
  'typescript' in process.features && process.features.typescript !== false ? 'module-typescript' : 'module';

/**
 * Reports each file of the user's that is imported, and passes the version in its URL on to the files that it imports. TypeScript is loaded as an
 * ES module whatever `package.json` says, since `export const system` makes it one.
 */
export function follow<R extends Resolved>(
  resolved: R,
  { parentURL = '' }: Context,
  report: (followed: Followed) => void,
): R {
  const { url } = resolved;
  if (!url.startsWith('file:') || url.startsWith(ROOT) || url.includes('/node_modules/')) return resolved;
  const file = fileURLToPath(url.replace(/\?.*/, ''));
  report({ file, stamp: stampOf(file) });
  const version = /[?&](version=\d+)/.exec(parentURL)?.[1];
  const versioned = version === undefined || url.includes('?') ? url : `${url}?${version}`;
  const isTypeScript = /\.[cm]?ts$/.test(file);
  return { ...resolved, url: versioned, ...(isTypeScript ? { format: TYPESCRIPT } : {}) };
}

/** A text that differs once a file was changed. */
export function stampOf(file: string): string {
  const found = statsAt(file);
  return found === undefined ? 'none' : `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
}

let port: MessagePort;

/** Entry point for Node where hooks run in a thread of their own. */
export function initialize(data: { readonly port: MessagePort }): void {
  port = data.port;
}

/** The hook in such a thread. */
export async function resolve<R extends Resolved>(
  specifier: string,
  context: Context,
  next: (specifier: string, context: Context) => Promise<R>,
): Promise<R> {
  return follow(await next(specifier, context), context, (followed) => port.postMessage(followed));
}
