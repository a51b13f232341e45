import { constants } from 'node:fs';
import { open } from '../../files/open-file.ts';
import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { callable, fileCall } from './call.ts';
import { readAll } from './contents.ts';
import { filesOf, type PathArgument } from './process-files.ts';

/**
 * `internalBinding('blob')`: the real binding, except that `fs.openAsBlob` copies the simulated file and results belong
 * to the program's realm.
 */
export function blob(owner: Owner, real: Binding): Binding {
  const files = filesOf(owner);
  const create = (path: PathArgument) => {
    const bytes = readAll(open(files.disk, files.absolute(path), constants.O_RDONLY, 0));
    // Read the length first, because `createBlob` detaches the buffer.
    const { length } = bytes;
    return [real.createBlob([bytes], length), length];
  };
  const { Uint8Array: Bytes } = owner.realm.global;
  // The real table of object URLs would outlive the process, and a later run of the same seed draws the same IDs.
  const objects = new Map<string, readonly unknown[]>();
  return withOverrides(real, {
    storeDataObject: (id: string, ...object: unknown[]) => void objects.set(id, object),
    getDataObject: (id: string) => objects.get(id),
    revokeObjectURL: (url: string) => void objects.delete(url.replace(/^blob:nodedata:/, '')),
    createBlobFromFilePath: callable(files, fileCall('stat', 1, 'path', create)),
    // Return an `ArrayBuffer` of the program's realm.
    concat: (parts: unknown) => new Bytes(new Uint8Array(real.concat(parts))).buffer,
  });
}
