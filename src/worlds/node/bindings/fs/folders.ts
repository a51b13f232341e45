import { readdir } from '../../files/names.ts';
import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { callable, fileCall } from './call.ts';
import { direntType, inRealm } from './names.ts';
import { encoded, filesOf, type PathArgument } from './process-files.ts';

/** `internalBinding('fs_dir')`: incremental directory reads for `fs.opendir`. */
export function fsDir(owner: Owner, real: Binding): Binding {
  const files = filesOf(owner);

  class DirHandle {
    readonly read: unknown;
    readonly close: unknown;

    constructor(path: string) {
      const entries = [...readdir(files.disk, path)];
      this.read = callable(
        files,
        fileCall('scandir', 2, 'nothing', (encoding, count) => {
          const batch = entries.splice(0, count);
          if (batch.length === 0) return null;
          return inRealm(
            files,
            batch.flatMap(([name, inode]) => [encoded(owner, name, encoding), direntType(inode)]),
          );
        }),
      );
      this.close = callable(
        files,
        fileCall('closedir', 0, 'nothing', () => {}),
      );
    }

    getAsyncId(): number {
      return 0;
    }
  }

  const open = (path: PathArgument) => new DirHandle(files.absolute(path));
  return withOverrides(real, {
    DirHandle,
    opendir: callable(files, fileCall('opendir', 2, 'path', open)),
    // In Node, errors of `opendirSync` have no `path`.
    opendirSync: callable(files, fileCall('opendir', 1, 'nothing', open)),
  });
}
