import { FileError } from '../../files/file-error.ts';
import { pathOf, REGULAR, TYPE_MASK } from '../../files/inode.ts';
import { operationOf } from './file-events.ts';
import { type PathArgument, type ProcessFiles, textOf } from './process-files.ts';

const CHANGES = /^(write|ftruncate|f(data)?sync|copyfile|rename|unlink|rmdir|(sym)?link|mkdir|rm|cp)$/;
const O_CREAT_OR_TRUNC = 0o1100;

/** A call of the `fs` binding. `name` is its system call. */
interface GatedCall {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly isAsync: boolean;
  /** Set for the write of a function that has opened the file itself. */
  readonly isInner?: true;
}

/**
 * Passes a call through its machine's `fileGate` or `diskGate`, if there is one. `start` receives the operation to perform, which
 * fails if the gate says so. An asynchronous call may be started later.
 */
export function throughGate<T>(
  files: ProcessFiles,
  call: GatedCall,
  operation: () => unknown,
  start: (operation: () => unknown) => T,
): T | undefined {
  const { owner } = files;
  const { fileGate, diskGate } = owner.here.network.traffic;
  if (fileGate === null)
    return diskGate === null ? start(operation) : throughDiskGate(files, call, operation, start);
  const { name, args, isAsync } = call;
  const isChange = name === 'open' ? (Number(args[1]) & O_CREAT_OR_TRUNC) !== 0 : CHANGES.test(name);
  const file = isChange ? fileOf(files, args[name === 'rename' ? 1 : 0]) : undefined;
  if (file === undefined) return start(operation);
  let fails = false;
  const resume = () =>
    start(() => {
      if (fails) throw new FileError('EIO');
      return operation();
    });
  const fail = () => void (fails = true);
  return fileGate({ name, file, owner, fail, resume: isAsync ? resume : undefined }) ? undefined : resume();
}

function throughDiskGate<T>(
  files: ProcessFiles,
  { name, args, isAsync, isInner }: GatedCall,
  operation: () => unknown,
  start: (operation: () => unknown) => T,
): T | undefined {
  if (name === 'mkdtemp')
    return start(() => {
      const path = operation();
      reportCall(files, name, path as PathArgument);
      return path;
    });
  const opensFile = name === 'write' && typeof args[0] !== 'number' && !isInner;
  const described = opensFile
    ? operationOf(files, 'open', [args[0], O_CREAT_OR_TRUNC])
    : operationOf(files, name, args);
  if (described === undefined) return start(operation);
  let [isHeld, fails] = [false, false];
  const resume = () =>
    start(() => {
      if (fails) throw new FileError('EIO');
      return operation();
    });
  const hold = () => {
    isHeld = isAsync;
    return isAsync ? (proceeds: boolean) => void (proceeds && resume()) : undefined;
  };
  files.owner.here.network.traffic.diskGate!(
    { ...described, hold, fail: () => void (fails = true), isSynchronous: !isAsync },
    files.owner,
  );
  return isHeld ? undefined : resume();
}

/** Reports a call that can neither be delayed nor fail to the machine's `diskGate`, if there is one. */
export function reportCall(files: ProcessFiles, name: string, path: PathArgument): void {
  const { diskGate } = files.owner.here.network.traffic;
  const described = diskGate === null ? undefined : operationOf(files, name, [path]);
  if (described !== undefined)
    diskGate!({ ...described, hold: () => undefined, fail() {}, isSynchronous: true }, files.owner);
}

/** Lets the gate interrupt a function such as `writeFileSync` between opening a file and writing to it. */
export function gateWrite(files: ProcessFiles, target: PathArgument | number): void {
  const { owner } = files;
  const { fileGate, diskGate } = owner.here.network.traffic;
  if ((fileGate === null && diskGate === null) || typeof target === 'number') return;
  const failOrContinue = (mayFail: () => unknown) => {
    owner.kernel.called();
    if (!owner.alive) owner.exit(1);
    mayFail();
  };
  throughGate(
    files,
    { name: 'write', args: [target], isAsync: false, isInner: true },
    () => {},
    failOrContinue,
  );
}

/** The path of a call's target. Undefined for a descriptor that is not a regular file. */
function fileOf(files: ProcessFiles, target: unknown): string | undefined {
  if (typeof target !== 'number') return textOf(target as PathArgument);
  try {
    const { inode } = files.file(target);
    return (inode.mode & TYPE_MASK) === REGULAR ? pathOf(inode) : undefined;
  } catch {
    // The call itself reports the bad descriptor.
    return undefined;
  }
}
