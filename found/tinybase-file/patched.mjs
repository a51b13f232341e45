import { readFile, rename, writeFile } from 'node:fs/promises';
import { createCustomPersister } from 'tinybase/persisters';

/** A persister for a file that syncs the new content before it replaces the old. */
export function createFilePersister(store, path) {
  const read = async () => JSON.parse(await readFile(path, 'utf8'));
  const write = async (getContent) => {
    await writeFile(`${path}.tmp`, JSON.stringify(getContent()), { flush: true });
    await rename(`${path}.tmp`, path);
  };
  const ignore = () => {};
  return createCustomPersister(store, read, write, ignore, ignore);
}
