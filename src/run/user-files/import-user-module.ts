import module, { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { runTypeScript } from '../../core/runtime/run-typescript.ts';
import { type Followed, follow, stampOf } from './follow-imports.ts';
import { importError } from './import-error.ts';
import { settled } from './settled.ts';

/** Modules that this thread has imported, by file. */
const imported = new Map<string, Promise<object>>();
/** The stamps of all user files that those modules loaded, to detect changes. */
const stamps = new Map<string, string>();
let version = 0;
let updateStamps: UpdateStamps | undefined;

/** Records the files that the hooks have reported in `stamps`. */
type UpdateStamps = () => void;

/**
 * Imports a user's module, once per thread. If the module or a file that it imports has changed since, as may happen in
 * `momus worker` and `vitest --watch`, all user files are reloaded, so that each run uses the current code. Packages and
 * Momus itself are not reloaded. Modules can't be unloaded, so each change leaks the memory of the old ones. Rejects
 * with a `UsageError` that names the error and its line.
 */
export async function importUserModule(file: string): Promise<object> {
  const { href } = pathToFileURL(file);
  updateStamps ??= followImports();
  if (/\.[cm]?ts$/.test(file)) await runTypeScript(file);
  if ([...stamps].some(([path, stamp]) => stampOf(path) !== stamp)) invalidateModules();
  const exports = imported.get(file) ?? import(version === 0 ? href : `${href}?version=${version}`);
  imported.set(file, exports);
  try {
    return await settled(exports, file);
  } catch (error) {
    updateStamps();
    const loadedFiles = [...stamps.keys()];
    // Invalidate the modules, because Node caches a failed import even if the missing file appears later.
    invalidateModules();
    throw await importError(file, error, loadedFiles);
  } finally {
    updateStamps();
  }
}

/** The user's files that this thread has imported. */
export function importedFiles(): Iterable<string> {
  return stamps.keys();
}

/** Makes the next import load all user files again. */
export function invalidateModules(): void {
  version++;
  imported.clear();
  const { cache } = createRequire(import.meta.url);
  for (const file of stamps.keys()) delete cache[file];
  stamps.clear();
}

/** Installs module hooks that report each user file before it is read. */
function followImports(): UpdateStamps {
  const note = ({ file, stamp }: Followed) => stamps.set(file, stamp);
  // Since Node 22.15, hooks can run in this thread; before that they run in a separate one.
  if ('registerHooks' in module) {
    (module as unknown as HooksInThread).registerHooks({
      resolve: (specifier, context, next) => follow(next(specifier, context), context, note),
    });
    return stampRequiredFiles;
  }
  const { port1, port2 } = new MessageChannel();
  module.register(new URL('./follow-imports.js', import.meta.url), {
    data: { port: port2 },
    transferList: [port2],
  });
  return () => {
    for (
      let received = receiveMessageOnPort(port1);
      received !== undefined;
      received = receiveMessageOnPort(port1)
    )
      note(received.message as Followed);
    stampRequiredFiles();
  };
}

/** Records the files that CommonJS modules loaded with `require`, which bypasses the hooks. */
function stampRequiredFiles(): void {
  for (const file of Object.keys(createRequire(import.meta.url).cache))
    if (!stamps.has(file) && !file.includes('node_modules')) stamps.set(file, stampOf(file));
}

/** Declares `module.registerHooks`, which the Node 20 typings lack. */
interface HooksInThread {
  registerHooks(hooks: {
    resolve(
      specifier: string,
      context: Parameters<typeof follow>[1],
      next: (specifier: string, context: object) => Parameters<typeof follow>[0],
    ): object;
  }): void;
}
