// Each signature of a contract is a numbered file that contains the hash of its predecessor. The buggy service publishes the
// file with rename, which overwrites a concurrent signature. The correct one uses link, and tries again if the number is taken.
// set: second
// variants: buggy=race correct
import { createHash, randomUUID } from 'node:crypto';
import { link, mkdir, open, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { buggy, reply, serve } from '../_kit/http.mjs';

// The service has one instance, so drafts that exist at startup are left over from a crash.
await rm('data/tmp', { recursive: true, force: true });
for (const directory of ['trail', 'tmp']) await mkdir(`data/${directory}`, { recursive: true });
const pathOf = (contract, number) => `data/trail/${contract}.${number}.json`;
const hashOf = (fields) => createHash('sha256').update(JSON.stringify(fields)).digest('hex');
async function trailOf(contract) {
  for (const trail = []; ; ) {
    try {
      trail.push(JSON.parse(await readFile(pathOf(contract, trail.length + 1), 'utf8')));
    } catch (error) {
      if (error.code === 'ENOENT') return trail;
      throw error;
    }
  }
}
async function sign(contract, signer) {
  for (;;) {
    const trail = await trailOf(contract);
    const existing = trail.find((entry) => entry.signer === signer);
    if (existing) return existing;
    const fields = { number: trail.length + 1, signer, signedAt: new Date().toISOString(), previous: trail.at(-1)?.hash ?? null };
    const entry = { ...fields, hash: hashOf(fields) };
    const draft = `data/tmp/${randomUUID()}`;
    try {
      await writeFile(draft, JSON.stringify(entry), { flush: true });
      await (buggy ? rename : link)(draft, pathOf(contract, entry.number));
      return entry;
    } catch (error) {
      if (error.code !== 'EEXIST') throw error;
    } finally {
      await rm(draft, { force: true });
    }
  }
}
serve({
  'POST /contracts/:contract/signatures': async ({ contract, signer }) => {
    const entry = await sign(contract, signer);
    const directory = await open('data/trail');
    await directory.sync().finally(() => directory.close());
    return reply(201, entry);
  },
  'GET /contracts/:contract/signatures': async ({ contract }) => {
    const trail = await trailOf(contract);
    return { trail, intact: trail.every(({ hash, ...fields }, i) => hash === hashOf(fields) && fields.previous === (trail[i - 1]?.hash ?? null)) };
  },
});
