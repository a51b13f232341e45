import module, { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { runTypeScript } from '../../core/runtime/run-typescript.ts';
import { type Followed, follow, stampOf } from './follow-imports.ts';
import { importError } from './import-error.ts';
import { settled } from './settled.ts';

/** Modules that this thread has imported, by file. */
const imported = new Map<string, Promise<object>>();
/** Stamps of all files of the user's that were imported for them. */
const stamps = new Map<string, string>();
let version = 0;
let following: Following | undefined;

/** Enters the files that the hooks have reported into `stamps`. */
type Following = () => void;

/**
 * Imports a module of the user's, once in each thread. When the module or a file that it imports has changed since, as may happen in `momus
 * worker` and `vitest --watch`, all of the user's files are loaded anew, so that each run has the code of the moment at which it begins.
 * Packages and Momus itself are not loaded again. Modules can't be unloaded, so each change costs the memory of the old ones. Rejects with a
 * `UsageError` that names the mistake and its line.
 */
export async function importOwn(file: string): Promise<object> {
  const { href } = pathToFileURL(file);
  following ??= followImports();
  if (/\.[cm]?ts$/.test(file)) await runTypeScript(file);
  if ([...stamps].some(([path, stamp]) => stampOf(path) !== stamp)) forget();
  const exports = imported.get(file) ?? import(version === 0 ? href : `${href}?version=${version}`);
  imported.set(file, exports);
  try {
    return await settled(exports, file);
  } catch (error) {
    following();
    const needed = [...stamps.keys()];
    // Node caches the failure, though a missing file may be there the next time.
    forget();
    throw await importError(file, error, needed);
  } finally {
    following();
  }
}

/** The user's files that this thread has imported. */
export function importedFiles(): Iterable<string> {
  return stamps.keys();
}

function forget(): void {
  version++;
  imported.clear();
  const { cache } = createRequire(import.meta.url);
  for (const file of stamps.keys()) delete cache[file];
  stamps.clear();
}

/** Installs hooks that report each file of the user's before it is read. */
function followImports(): Following {
  const note = ({ file, stamp }: Followed) => stamps.set(file, stamp);
  // Since Node 22.15 hooks run in the thread itself; before that they have one of their own.
  if ('registerHooks' in module) {
    (module as unknown as HooksInThread).registerHooks({
      resolve: (specifier, context, next) => follow(next(specifier, context), context, note),
    });
    return noteRequired;
  }
  const { port1, port2 } = new MessageChannel();
  module.register(new URL('./follow-imports.js', import.meta.url), {
    data: { port: port2 },
    transferList: [port2],
  });
  return () => {
    for (let got = receiveMessageOnPort(port1); got !== undefined; got = receiveMessageOnPort(port1))
      note(got.message as Followed);
    noteRequired();
  };
}

/** Enters files that CommonJS modules have loaded with `require`, which passes no hook. */
function noteRequired(): void {
  for (const file of Object.keys(createRequire(import.meta.url).cache))
    if (!stamps.has(file) && !file.includes('node_modules')) stamps.set(file, stampOf(file));
}

/** Not in the types of Node 20. */
interface HooksInThread {
  registerHooks(hooks: {
    resolve(
      specifier: string,
      context: Parameters<typeof follow>[1],
      next: (specifier: string, context: object) => Parameters<typeof follow>[0],
    ): object;
  }): void;
}
