// A document is a file with a metadata file beside it. The buggy service overwrites both in place, so a reader can get
// a partial file or the wrong checksum. The correct one stores immutable blobs by hash, and then replaces the metadata
// atomically. As in Git, an interrupted upload can leave an unreferenced blob.
// set: independent
// variants: buggy=race|half-done correct
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, open, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';

for (const directory of ['blobs', 'meta', 'tmp']) await mkdir(`data/${directory}`, { recursive: true });
async function replace(path, text) {
  const draft = `data/tmp/${randomUUID()}`;
  try {
    await writeFile(draft, text, { flush: true });
    await rename(draft, path);
  } finally {
    await rm(draft, { force: true });
  }
  const directory = await open(dirname(path));
  await directory.sync().finally(() => directory.close());
}
const save = buggy ? writeFile : replace;
const blobOf = ({ name, sha256 }) => `data/blobs/${buggy ? name : sha256}`;
serve({
  'PUT /documents/:name': async ({ name, text }) => {
    const meta = { name, sha256: createHash('sha256').update(text).digest('hex'), size: Buffer.byteLength(text), uploadedAt: new Date().toISOString() };
    await save(blobOf(meta), text);
    await save(`data/meta/${name}.json`, JSON.stringify(meta));
    return meta;
  },
  'GET /documents/:name': async ({ name }) => {
    const meta = await readFile(`data/meta/${name}.json`, 'utf8').then(JSON.parse, (error) => (error.code === 'ENOENT' ? refuse(404, 'not found') : Promise.reject(error)));
    const text = await readFile(blobOf(meta), 'utf8');
    return reply(200, { ...meta, text }, { etag: `"${meta.sha256}"`, 'last-modified': new Date(meta.uploadedAt).toUTCString() });
  },
});
