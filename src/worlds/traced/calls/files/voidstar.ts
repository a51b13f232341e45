import { readFileSync, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { O_ACCMODE, O_CLOEXEC } from '../../kernel/files/open-flags.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { PROCESSOR } from '../../processors/this-processor.ts';
import { replaceFunctions } from '../../trace/replace-functions.ts';
import { openReal } from '../open-descriptor.ts';

const LIBRARY = /\/libvoidstar\.so[.\d]*$/;

/**
 * Handles an open of `libvoidstar.so`, and returns null for any other file. `path` must have no symbolic links.
 *
 * Antithesis's SDKs report to this library if it exists, and then ignore `ANTITHESIS_SDK_LOCAL_OUTPUT`. Instrumented images contain
 * a stub that discards everything, and may be linked against it. So the program gets a patched copy that reports to Momus.
 */
export function openVoidstar(thread: Thread, path: string, flags: number): number | null {
  const { process } = thread;
  const { files, runState } = process.machine;
  if (!LIBRARY.test(path) || (flags & O_ACCMODE) !== 0) return null;
  const stub = files.real(path);
  if (!outside(() => statSync(stub, { throwIfNoEntry: false }))?.isFile()) return null;
  let library: Buffer;
  try {
    library = outside(() => replaceFunctions(readFileSync(stub), PROCESSOR.voidstarCode()));
  } catch (error) {
    runState.noteUnsupported(process, `assertions through ${path} (${(error as Error).message})`);
    return null;
  }
  return openReal(thread, files.substitute(path, library), flags & O_CLOEXEC);
}
