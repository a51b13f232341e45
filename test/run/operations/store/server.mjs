// A set that reads from and writes to all replicas. usage: server.mjs DATA MODE ADDRESS PEER...
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const FIELD = 'items';
const [data, mode, address, ...peers] = process.argv.slice(2);
const file = `${data}/set`;
const stored = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
const items = new Set(stored?.[FIELD]);
const starts = (stored?.starts ?? 0) + 1;
let isHealthy = true;

function merge(values) {
  for (const value of values) items.add(value);
  writeFileSync(`${file}.new`, JSON.stringify({ [FIELD]: [...items], starts }), { flush: true });
  renameSync(`${file}.new`, file);
  return [...items];
}

async function exchange(values) {
  const body = JSON.stringify({ f: 'merge', value: values });
  for (const peer of peers)
    merge(await (await fetch(`http://${peer}:8080/`, { method: 'POST', body })).json());
  return values;
}

const HANDLERS = {
  merge,
  mode: () => mode,
  isHealthy: () => isHealthy,
  add: (value) => exchange(merge([value])).then(() => value),
  read: () => exchange([]).then(() => exchange([...items])),
};

if (stored === undefined && mode === 'copy')
  while (!(await exchange([]).catch(() => false))) await sleep(200);
merge(mode === 'inventing' ? [-7] : []);
console.log(`start ${starts}`);
createServer(async (request, response) => {
  try {
    const { f, value } = await json(request);
    if (mode === 'read-only' && f === 'add') throw new Error(mode);
    response.end(JSON.stringify(await HANDLERS[f](value)));
  } catch (error) {
    if (error.code === 'EIO') isHealthy = false;
    response.destroy();
  }
}).listen(8080, address);
