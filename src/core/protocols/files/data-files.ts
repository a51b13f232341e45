import type { Disk, DiskContext, FileEvent } from '../disk.ts';
import { nameOf, parentOf, shapeOf } from './file-names.ts';

const PSEUDO_FILE = /^\/(proc|sys|dev)(\/|$)/;
/** A name such as `000003.log` is that of the write-ahead log of LevelDB or RocksDB, which holds data. */
const LOG = /(?<!\/0\d{5})\.log(\.[\d-]+)?$|\/logs?(\/|$)/;
const RUNTIME_CACHE =
  /\/(__pycache__|\.cache|(node|v8)-compile-cache[^/]*|tsx-\d+|hsperfdata_[^/]*|bootsnap|etilqs_[^/]*|jest_\w+|\.pytest_cache|\.vite(-temp)?|\.momus-[^/]*)(\/|$)/;

const SYSTEM = /^\/(etc|s?bin|lib(32|64)?|usr\/(local\/)?(s?bin|lib(32|64|exec)?|share|include|etc))(\/|$)/;
const PACKAGES = /\/(node_modules|(site|dist)-packages|vendor|gems|\.?venv|\.git)(\/|$)/;
const CODE =
  /\.([cm]?[jt]sx?|map|node|wasm|py[cio]?|pth|php|phar|inc|rb|p[lm]|lua|jar|class|beam|dll|so(\.[\d.]+)?)$/;
const CONFIGURATION =
  /\/((package|composer|[jt]sconfig)\.json|\.env(\.\w+)?|\.htaccess|\.user\.ini|pyvenv\.cfg)$/;

/** The name of a file that probably holds data, even if it came with the project. */
const SEED_FILE =
  /^((data|db|storage|store|state|uploads|var)\/.+|[^/]+\.(json|jsonl|ndjson|txt|csv|dat|db))$/;

/** Whether a path names a cache of a runtime, or a file of the kernel. */
export function isNeverState(path: string): boolean {
  return PSEUDO_FILE.test(path) || RUNTIME_CACHE.test(path);
}

export function isLog(path: string): boolean {
  return LOG.test(path);
}

/** Whether a file is no part of a program's state. A log is state only if a program reads it, as it reads a journal. */
export function isIgnored(path: string, { workingDirectory, journals }: DiskContext): boolean {
  return isNeverState(path) || (isLog(path) && !journals?.has(shapeOf(nameOf(path, workingDirectory))));
}

/** Whether the path alone shows that reading it is not a call, as for code and installed packages. */
export function isNeverData(path: string): boolean {
  return (
    CODE.test(path) ||
    SYSTEM.test(path) ||
    PACKAGES.test(path) ||
    CONFIGURATION.test(path) ||
    isNeverState(path)
  );
}

/**
 * Whether an event reads data, which another request might write. That is a file in a place that the run has changed, or a file that is
 * missing there or in the working directory. Tests for an existing directory do not count, since every path lookup may make them.
 */
export function readsData({ kind, path, disk }: FileEvent, workingDirectory: string): boolean {
  if (isNeverData(path)) return false;
  const entry = disk.entry(path);
  const isSeed = SEED_FILE.test(nameOf(path, workingDirectory));
  const isDataDirectory = (directory: string) =>
    directory === workingDirectory || (directory !== '/' && disk.entry(directory)?.isChanged === true);
  if (entry === undefined) return isSeed || isDataDirectory(existingAncestorOf(disk, path));
  if (entry.type === 'directory')
    return (
      kind === 'list' && (isDataDirectory(path) || SEED_FILE.test(`${nameOf(path, workingDirectory)}/*`))
    );
  return (
    entry.type === 'file' && (isSeed || entry.isChanged || disk.entry(parentOf(path))?.isChanged === true)
  );
}

function existingAncestorOf(disk: Disk, path: string): string {
  let ancestor = parentOf(path);
  while (ancestor !== '/' && disk.entry(ancestor) === undefined) ancestor = parentOf(ancestor);
  return ancestor;
}
