// A counter in a file. The mode says how it handles concurrent increments.
import { randomInt } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';

export function counter(mode, file = 'count') {
  const read = async () => Number(await readFile(file, 'utf8').catch(() => '0'));
  let isBusy = false;
  const increment = async () => {
    const count = (await read()) + 1;
    const temporary = `${file}.${randomInt(1e9)}`;
    await writeFile(temporary, String(count));
    await rename(temporary, file);
    return [200, { count, server: randomInt(1e4) }];
  };
  const exclusively = async () => {
    if (isBusy) return [mode === 'conflict' ? 423 : 500, {}];
    isBusy = true;
    // After an error, the lock is held until it expires.
    const expiry = setTimeout(() => (isBusy = false), 240_000);
    const result = await increment();
    clearTimeout(expiry);
    isBusy = false;
    return result;
  };
  return async ({ method }, response) => {
    const handled =
      method === 'GET'
        ? read().then((count) => [200, { count }])
        : mode === 'racy'
          ? increment()
          : exclusively();
    const [status, body] = await handled.catch(() => [500, {}]);
    response.writeHead(status).end(JSON.stringify(body));
  };
}

if (process.argv[1].endsWith('/counter.mjs')) createServer(counter(...process.argv.slice(2))).listen(80);
