import { fileURLToPath } from 'node:url';
import type { MessagePort } from 'node:worker_threads';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';

/** An imported user file. `stamp` identifies its version (see `stampOf`). */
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

/** Momus's own directory. Its modules are never reloaded. */
const ROOT = new URL('../../..', import.meta.url).href;

/** The module format for TypeScript files: Node's own type stripping, if it is available. */
const TYPESCRIPT =
  'typescript' in process.features && process.features.typescript !== false ? 'module-typescript' : 'module';

/**
 * A resolve hook that reports each imported user file and copies the importer's `?version=` to it, so that it is
 * reloaded too. TypeScript is always loaded as an ES module, since `export const system` makes it one.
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

/** A string that changes whenever the file does. */
export function stampOf(file: string): string {
  const stats = statUserPath(file);
  return stats === undefined ? 'none' : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

let port: MessagePort;

/** The `initialize` hook, for Node versions that run module hooks in a separate thread. */
export function initialize(data: { readonly port: MessagePort }): void {
  port = data.port;
}

/** The `resolve` hook for that thread. */
export async function resolve<R extends Resolved>(
  specifier: string,
  context: Context,
  next: (specifier: string, context: Context) => Promise<R>,
): Promise<R> {
  return follow(await next(specifier, context), context, (followed) => port.postMessage(followed));
}
