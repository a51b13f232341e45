// @module-tag node-internals
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { textOf } from '../files/machine.ts';
import { type RunOptions, runFiles } from '../world.ts';

/** What a program prints whose body this is. */
function printed(body: string, options: RunOptions = {}) {
  const text = `const fs = require('node:fs'); async function main() { ${body} } main();`;
  const ran = runFiles({ 'main.js': text }, options);
  expect(ran).toMatchObject({ stderr: '', code: 0 });
  return { ...ran, lines: ran.stdout.trim().split('\n') };
}

test('what a program synced survives a power loss, whichever way it asked for it', () => {
  const { files } = printed(`
    const ways = {
      nothing: (fd) => {},
      synchronous: (fd) => fs.fsyncSync(fd),
      data: (fd) => fs.fdatasyncSync(fd),
      callback: (fd) => new Promise((resolve) => fs.fsync(fd, resolve)),
    };
    for (const [name, sync] of Object.entries(ways)) {
      const fd = fs.openSync('/data/' + name, 'w');
      fs.writeSync(fd, 'text');
      await sync(fd);
      fs.closeSync(fd);
    }
    const file = await fs.promises.open('/data/promise', 'w');
    await file.write('text');
    await file.sync();
    await file.close();
    fs.writeFileSync('/data/flag', 'text', { flag: 'as' });
    await fs.promises.appendFile('/data/flag', 'more', { flag: 'as' });`);
  files.losePower('lost');
  const kept = (name: string) => textOf(files, `/data/${name}`);
  expect(['synchronous', 'data', 'callback', 'promise'].map(kept)).toEqual(Array(4).fill('text'));
  expect(kept('flag')).toBe('textmore');
  expect(kept('nothing')).toBe('');
});

test('a program hears when a sync fails', () => {
  const { lines } = printed(
    `const fd = fs.openSync('/data/file', 'w');
    try { fs.fsyncSync(fd); } catch (error) { console.log(error.message); }
    fs.fsync(fd, (error) => console.log(error.code));`,
    { disk: { eio: 1 } },
  );
  expect(lines).toEqual(['EIO: i/o error, fsync', 'EIO']);
});

test('four slow syncs hold up every other call of their process, for libuv has four threads', () => {
  const wait = (env: Record<string, string>) => {
    const { lines } = printed(
      `const fds = [1, 2, 3, 4].map((i) => fs.openSync('/data/' + i, 'w'));
      for (const fd of fds) fs.fsync(fd, () => {});
      const begin = Date.now();
      await fs.promises.stat('/');
      console.log(Date.now() - begin);`,
      { disk: { slow: SECOND }, env },
    );
    return Number(lines[0]);
  };
  expect(wait({})).toBeGreaterThan(900);
  expect(wait({ UV_THREADPOOL_SIZE: '5' })).toBeLessThan(100);
});

test('a synchronous call keeps the process from all else for as long as it takes', () => {
  const { lines } = printed(
    `const begin = Date.now();
    setTimeout(() => console.log(Date.now() - begin), 10);
    fs.fsyncSync(fs.openSync('/data/file', 'w'));
    console.log(Date.now() - begin);`,
    { disk: { slow: SECOND } },
  );
  for (const line of lines) expect(Number(line)).toBeGreaterThanOrEqual(1000);
});

test('which of two calls comes first differs from seed to seed, and not within one', () => {
  const order = (seed: number) =>
    printed(
      `await Promise.all(['a', 'b'].map((text) => fs.promises.appendFile('/data/log', text)));
      console.log(fs.readFileSync('/data/log', 'utf8'));`,
      { seed },
    ).lines[0];
  const orders = Array.from({ length: 12 }, (_, seed) => order(seed));
  expect(new Set(orders)).toEqual(new Set(['ab', 'ba']));
  expect(Array.from({ length: 3 }, (_, seed) => order(seed))).toEqual(orders.slice(0, 3));
});

test('a blob of a file is one of the simulated disk', () => {
  const { lines } = printed(`
    fs.writeFileSync('/data/file', 'text');
    const blob = await fs.openAsBlob('/data/file');
    console.log(blob.size, await blob.text());
    try { await fs.openAsBlob(${JSON.stringify(process.execPath)}); } catch (error) { console.log(error.code); }`);
  expect(lines).toEqual(['4 text', 'ENOENT']);
});

test('environment files are those of the simulated disk', () => {
  const { lines } = printed(`
    fs.writeFileSync('/data/.env', 'A=1');
    process.chdir('/data');
    process.loadEnvFile();
    console.log(process.env.A);`);
  expect(lines).toEqual(['1']);
});

test('a full disk cuts a write short, and writers that continue get ENOSPC', () => {
  const main = `const fs = require('node:fs');
    const bytes = Buffer.alloc(5000, 'b');
    console.log(fs.writeSync(fs.openSync('once', 'a'), bytes));
    try { fs.appendFileSync('whole', bytes.toString()); } catch ({ code }) { console.log(code); }
    const stream = fs.createWriteStream('stream', { flags: 'r+' }).end(bytes);
    stream.on('error', ({ code }) => console.log(code, fs.statSync('stream').size));`;
  const ran = runFiles({ 'main.js': main, once: 'a', whole: 'a', stream: 'a' }, { disk: { full: true } });
  expect(ran).toMatchObject({ stdout: '4095\nENOSPC\nENOSPC 4096\n', code: 0 });
});
