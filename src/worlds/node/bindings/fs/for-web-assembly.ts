import type { WebAssemblyFiles } from '../../realm/web-assembly.ts';
import type { Owner } from '../owner.ts';
import { filesOf } from './process-files.ts';

/**
 * Returns the file system hooks for WebAssembly modules. Emscripten's runtime ignores fsync, so these hooks sync the
 * files instead.
 */
export function filesForWebAssembly(owner: Owner): WebAssemblyFiles {
  return {
    opening(open) {
      const files = filesOf(owner);
      files.lastOpened = null;
      return [open(), files.lastOpened];
    },
    sync(descriptor) {
      if (descriptor === undefined) owner.here.files.syncAll();
      else if (descriptor === null) owner.here.files.syncNames();
      else {
        try {
          owner.realm.requireBuiltin!('fs').fsyncSync(descriptor);
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code === undefined) throw error;
          return false;
        }
      }
      return true;
    },
  };
}
