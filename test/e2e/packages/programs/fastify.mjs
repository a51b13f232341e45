import { readFile, rename, writeFile } from 'node:fs/promises';
import Fastify from 'fastify';

// Keeps a list in a file, which it replaces at each change: a killed server finds it again.
const items = JSON.parse(await readFile('/data/items.json', 'utf8').catch(() => '[]'));
let last = Promise.resolve();
const save = async () => {
  await writeFile('/data/draft.json', JSON.stringify(items));
  await rename('/data/draft.json', '/data/items.json');
};

const app = Fastify();
app.put('/items/:id', async ({ params }) => {
  if (!items.includes(params.id)) items.push(params.id);
  last = last.then(save);
  await last;
  return { saved: params.id };
});
app.get('/items', async () => items);
await app.listen({ port: 3000, host: '0.0.0.0' });
