// A single process serves feature flags from memory and persists them, with a change history, in one JSON file. Updates
// are queued, and each replaces the file atomically. The buggy service copies the flags before it enters the queue, so
// overlapping updates of different flags overwrite each other.
// set: third
// variants: buggy=race correct
import { mkdir, open, readFile, rename, writeFile } from 'node:fs/promises';
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';

const FILE = 'data/flags.json';
await mkdir('data', { recursive: true });
let current = await readFile(FILE, 'utf8').then(JSON.parse, (error) => (error.code === 'ENOENT' ? { revision: 0, flags: {}, history: [] } : Promise.reject(error)));

let queue = Promise.resolve();
function exclusive(work) {
  const result = queue.then(work);
  queue = result.catch(() => {});
  return result;
}
async function syncDirectory() {
  const directory = await open('data');
  await directory.sync().finally(() => directory.close());
}
// There is one writer, so the temporary file has a fixed name and the next update overwrites any leftover.
async function commit(next) {
  await writeFile(`${FILE}.tmp`, JSON.stringify(next, null, 2), { flush: true });
  await rename(`${FILE}.tmp`, FILE);
  current = next;
}
async function update(base, name, { enabled, percent }, actor) {
  const old = base.flags[name];
  if (old?.enabled !== enabled || old?.percent !== percent) {
    const at = new Date().toISOString();
    const revision = base.revision + 1;
    await commit({
      revision,
      flags: { ...base.flags, [name]: { enabled, percent, updatedAt: at, updatedBy: actor } },
      history: [...base.history, { revision, name, enabled, percent, actor, at }].slice(-100),
    });
  }
  // A retry that changes nothing still syncs, since the first attempt may have failed at this step.
  await syncDirectory();
  return { name, ...current.flags[name] };
}
serve({
  'PUT /flags/:name': ({ name, enabled, percent = 100 }, { 'x-user': actor = 'unknown' }) => {
    if (!/^[a-z][a-z0-9-]*$/.test(name) || typeof enabled !== 'boolean' || !(percent >= 0 && percent <= 100)) refuse(400, 'invalid flag');
    const snapshot = current;
    return exclusive(() => update(buggy ? snapshot : current, name, { enabled, percent }, actor));
  },
  'GET /flags': () => reply(200, { revision: current.revision, flags: current.flags }, { etag: `"${current.revision}"` }),
});
