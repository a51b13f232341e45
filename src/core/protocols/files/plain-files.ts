import type { Call } from '../call.ts';
import type { DiskContext, DiskDecoder, FileEvent } from '../disk.ts';
import { isIgnored, isLog, isNeverData, readsData } from './data-files.ts';
import { FileContents } from './file-contents.ts';
import { nameOf, shapeOf } from './file-names.ts';

/** Reports each operation on a data file as a call. */
export function plainFiles(context: DiskContext): DiskDecoder {
  const contents = new FileContents(context);
  /** The paths that calls have created, so that a test for such a directory is a call too. */
  const created = new Set<string>();

  const isCall = (event: FileEvent): boolean => {
    const { kind, path, isWriteOnly } = event;
    if (kind === 'created' || (kind === 'open' && isWriteOnly)) return false;
    if (!READS.has(kind)) return true;
    return (created.has(path) && !isNeverData(path)) || readsData(event, context.workingDirectory);
  };

  const onEvent = (event: FileEvent): boolean => {
    const { kind, path, from } = event;
    // A trial and its serial runs must compare the same files, so they learn of no further journal.
    if (kind === 'read' && !contents.hasBegun && isLog(path) && !isNeverData(path))
      context.journals?.add(shapeOf(nameOf(path, context.workingDirectory)));
    const isSkipped = isIgnored(path, context) && (kind !== 'rename' || isIgnored(from!, context));
    if (kind.endsWith('lock') || isSkipped) return true;
    if (kind === 'open' || (kind !== 'sync' && !READS.has(kind))) contents.beforeChange(event);
    if (!isCall(event)) return true;
    if (kind === 'rename' || (kind === 'create' && event.disk.entry(path) === undefined)) created.add(path);
    // Functions such as `existsSync` report any error as a missing file, so a program could not handle the failure.
    const control =
      kind === 'stat' ? { hold: () => event.hold(), fail() {}, isSynchronous: event.isSynchronous } : event;
    context.onCall(callOf(event, context.workingDirectory), control);
    return true;
  };
  return { onEvent, covers: () => true, contents };
}

const READS: ReadonlySet<FileEvent['kind']> = new Set(['stat', 'read', 'list', 'open']);

/** The verbs of calls, which are the same for all variants of a system call and on all processors. */
const VERBS: readonly (readonly [name: RegExp, verb: string])[] = [
  [/^(open|creat)/, 'open'],
  [/^(p?write|sendfile|copy_file_range|splice|io_submit)/, 'write'],
  [/^f?truncate/, 'truncate'],
  [/^mkdir/, 'mkdir'],
  [/^symlink/, 'symlink'],
  [/^link/, 'link'],
];

function callOf({ kind, name, path, from, disk }: FileEvent, workingDirectory: string): Call {
  const paths = from === undefined ? [path] : [from, path];
  const names = paths.map((one) => nameOf(one, workingDirectory));
  const target = names.at(-1)!;
  const isNamedByKind = kind !== 'create' && kind !== 'write';
  const verb = isNamedByKind ? kind : (VERBS.find(([pattern]) => pattern.test(name))?.[1] ?? name);
  const inside = (directory: string) => (directory === '.' ? '*' : `${directory.replace(/\/$/, '')}/*`);
  const movesTree = kind !== 'create' && isNamedByKind && disk.entry(paths[0]!)?.type === 'directory';
  const withTrees = (all: readonly string[]) => (movesTree ? [...all, ...all.map(inside)] : all);
  const isRead = READS.has(kind);
  const isChange = !isRead && kind !== 'sync';
  const isExisting = kind === 'create' && disk.entry(path) !== undefined;
  const reads =
    kind === 'list'
      ? [inside(target)]
      : kind === 'copy'
        ? withTrees([names[0]!])
        : isRead || isExisting
          ? [target]
          : [];
  return {
    text: `${verb} ${names.join(' to ')}`,
    pattern: `${verb} ${names.map(shapeOf).join(' to ')}`,
    effect: isChange ? 'write' : 'none',
    reads,
    writes: isChange ? withTrees(kind === 'copy' ? [target] : names) : [],
    locks: [],
  };
}
