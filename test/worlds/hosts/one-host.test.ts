// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';

keepProjects();

const unsupported = await whyNoVirtualTime();

/** Runs a test whose host has a simulated program, `node.mjs`, and traced ones. */
async function perform(node: string, act: string) {
  const folder = projectWith([], {
    'node.mjs': `import fs from 'node:fs'; import { createServer } from 'node:http'; import os from 'node:os';\n${node}`,
    'it.test.mjs': `
      import assert from 'node:assert/strict';
      import { test } from 'momus/test';
      test('it', async ({ host, sleep, faults }) => {
        const one = host('one');
        const ask = async (path) => (await fetch('http://one' + path)).text();
        ${act}
      });`,
  });
  return runInWorker({ file: join(folder, 'it.test.mjs'), test: 'it', seed: 1, traced: 'as needed' });
}

test('simulated and traced programs of a host have one row of numbers, and get signals from each other', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const result = await perform(
    `let got = 'nothing';
    process.on('SIGUSR2', () => { got = 'SIGUSR2'; });
    const answers = {
      '/pid': () => process.pid,
      '/got': () => got,
      '/there': (id) => { try { return process.kill(id, 0); } catch (error) { return error.code; } },
      '/end': (id) => process.kill(id),
    };
    createServer(({ url }, response) => {
      const [path, id] = url.split('?');
      response.end(String(answers[path](Number(id))));
    }).listen(80);`,
    `await one.start('node.mjs');
    const pid = await ask('/pid');
    await one.start('sh', '-c', 'trap "echo ended; exit" TERM; echo I am $$; kill -USR2 ' + pid + '; while :; do sleep 1; done');
    const [, other] = /I am (\\d+)/.exec(one.output);
    assert.equal(Number(other), Number(pid) + 1);
    assert.equal(await ask('/got'), 'SIGUSR2');
    assert.equal(await ask('/there?' + other), 'true');
    assert.equal(await ask('/there?9999'), 'ESRCH');
    await ask('/end?' + other);
    await sleep('2 s');
    assert.match(one.output, /ended/);
    assert.equal(await ask('/there?' + other), 'ESRCH');`,
  );
  expect(failureOf(result)).toBeUndefined();
});

const FILES = `
const look = (name) => { try { return fs.readFileSync(name, 'utf8'); } catch (error) { return error.code; } };
const answers = {
  '/write'() {
    fs.mkdirSync('/data/log', { recursive: true });
    for (const name of ['synced', 'loose']) {
      const file = fs.openSync('/data/log/node-' + name, 'a');
      fs.writeSync(file, 'node ');
      if (name === 'synced') fs.fsyncSync(file);
      fs.closeSync(file);
    }
    fs.appendFileSync('/data/log/both', 'node ');
    fs.writeFileSync('/tmp/draft', 'moved');
    fs.renameSync('/tmp/draft', '/data/log/moved');
    return 'written';
  },
  '/see': () => JSON.stringify(Object.fromEntries(fs.readdirSync('/data/log').map((name) => [name, look('/data/log/' + name)]))),
  '/hosts': () => look('/etc/hosts'),
  '/nowhere'() {
    fs.writeFileSync('/dev/null', 'x');
    return 'written to nowhere';
  },
  '/me': () => [os.userInfo().username, os.homedir(), process.env.HOME, os.hostname()].join(' '),
  '/beside': () => look('beside'),
};
fs.writeFileSync('/home/early', 'before any traced program');
fs.writeFileSync('beside', 'by node');
const early = fs.openSync('/data/early', 'a+');
createServer(({ url }, response) => {
  if (url === '/early') fs.writeSync(early, 'x');
  response.end(answers[url]?.() ?? 'done');
}).listen(80);`;

const SHARING = `const shell = async (script) => {
      const before = one.output.length;
      await one.start('sh', '-c', script + '; echo over').catch(() => {});
      await sleep('1 s');
      return one.output.slice(before).replace('over\\n', '');
    };
    await one.start('node.mjs');
    assert.equal(await shell('cat /home/early $HOME/early'), 'before any traced programbefore any traced program');
    await ask('/early');
    assert.equal(await ask('/nowhere'), 'written to nowhere');
    assert.equal(await shell('cat /data/early beside'), 'xby node');
    await shell('printf "by a shell" >beside');
    assert.equal(await ask('/beside'), 'by a shell');
    await ask('/write');
    await shell('cd /data/log; printf "shell " >>both; printf s >shell-loose; printf s >shell-synced; sync shell-synced');
    await ask('/write');
    const all = { both: 'node shell node ', moved: 'moved', 'node-loose': 'node node ', 'node-synced': 'node node ', 'shell-loose': 's', 'shell-synced': 's' };
    assert.deepEqual(JSON.parse(await ask('/see')), all);
    assert.equal(await shell('cd /data/log; ls; cat both'), Object.keys(all).join('\\n') + '\\nnode shell node ');
    assert.match(await ask('/hosts'), /one/);
    assert.equal(await ask('/me'), (await shell('echo $(id -un) ~ $HOME $(hostname)')).trim());
    await one.losePower('lost');
    await one.restart();
    await sleep('5 s');
    const after = JSON.parse(await ask('/see'));
    assert.deepEqual([after['node-synced'], after['shell-synced']], ['node node ', 's']);
    assert.deepEqual([after['node-loose'], after['shell-loose']], ['', '']);
    assert.equal(await shell('cat /data/log/both'), after.both);`;

test('simulated and traced programs of a host write the same files, and lose the same with the power', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const act = () => perform(FILES, SHARING);
  const first = await act();
  expect(failureOf(first)).toBeUndefined();
  expect((await act()).counts).toEqual(first.counts);
});

test('a lock file keeps simulated and traced programs of a host apart', async ({ skip }) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const result = await perform(
    `fs.appendFileSync('/data/count', '');
    const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    const locked = async () => { try { fs.mkdirSync('/data/lock'); return true; } catch { await sleep(1); } };
    for (let i = 0; i < 50; i++) {
      while (!(await locked()));
      const count = Number(fs.readFileSync('/data/count', 'utf8'));
      await sleep(Math.random());
      fs.writeFileSync('/data/count', String(count + 1));
      fs.rmdirSync('/data/lock');
    }
    console.log('last count:', fs.readFileSync('/data/count', 'utf8'));`,
    `await Promise.all([one.start('node.mjs'), one.start('env', 'node', 'node.mjs')]);
    await sleep('2 s');
    assert.match(one.output, /last count: 100/);`,
  );
  expect(failureOf(result)).toBeUndefined();
});

test('simulated and traced programs of a host watch the same files, and talk through Unix sockets', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const result = await perform(
    `const seen = [];
    fs.mkdirSync('/data/watched');
    fs.watch('/data/watched', (event, name) => seen.push(event + ' ' + name));
    createServer((_, response) => response.end('through a socket')).listen('/tmp/node.sock');
    createServer((_, response) => response.end(seen.join())).listen(80);`,
    `await one.start('node.mjs');
    const script = "const { request } = require('http'), fs = require('fs');" +
      "fs.writeFileSync('/data/watched/file', 'x'); fs.unlinkSync('/data/watched/file');" +
      "console.log(fs.statSync('/tmp/node.sock').isSocket());" +
      "request({ socketPath: '/tmp/node.sock' }, (response) => response.on('data', (text) => console.log(String(text)))).end();" +
      "setTimeout(() => {}, 9e3)";
    await one.start('env', 'node', '-e', script);
    await sleep('2 s');
    assert.match(one.output, /true\\nthrough a socket/);
    assert.equal(await ask('/'), 'rename file,change file,rename file');`,
  );
  expect(failureOf(result)).toBeUndefined();
});

test('files have the same names for simulated and traced programs of a host', async ({ skip }) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const result = await perform(
    `const answers = {
      '/link': () => fs.readlinkSync('/data/now') + ' ' + fs.readFileSync('/data/now', 'utf8'),
      '/write': () => fs.writeFileSync('/data/b', 'b again'),
    };
    createServer(({ url }, response) => response.end(String(answers[url]()))).listen(80);`,
    `await one.start('node.mjs');
    const shell = (script) => one.start('sh', '-c', script + '; echo over').catch(() => {}).then(() => sleep('1 s'));
    await shell('cd /data; env pwd -P; printf a >a; printf b >b; ln -s /data/a now; sync');
    assert.match(one.output, /^\\/data$/m);
    assert.equal(await ask('/link'), '/data/a a');
    await shell('cd /data; rm now; sync; ln -s /data/b now');
    assert.equal(await ask('/link'), '/data/b b');
    const script = "process.chdir('/data'); require('fs').watch('.', (event, name) => console.log('seen:', event, name)); setTimeout(() => {}, 9e3)";
    await one.start('env', 'node', '-e', script);
    await ask('/write');
    await sleep('2 s');
    assert.match(one.output, /seen: change b/);`,
  );
  expect(failureOf(result)).toBeUndefined();
});

test('a server that removes its Unix socket can bind it again, whichever inode the new one gets', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  skip(findProgram('perl') === null, 'needs perl');
  const script = `
use Socket;
unlink '/tmp/sock';
socket my $server, AF_UNIX, SOCK_STREAM, 0 or die $!;
bind $server, pack_sockaddr_un('/tmp/sock') or die $!;`;
  const result = await perform(
    `fs.rmSync('/tmp/sock', { force: true }); createServer().listen('/tmp/sock', () => process.exit(0));`,
    `for (let i = 0; i < 12; i++) {
      await one.run('perl', '-e', ${JSON.stringify(script)});
      one.losePower();
      await one.restart();
    }
    await one.run('node.mjs');`,
  );
  expect(failureOf(result)).toBeUndefined();
});

test('a clock that is wrong before the first traced program of a host starts is wrong for that, too', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const result = await perform(
    `createServer((_, response) => response.end(String(Date.now()))).listen(80);`,
    `await one.start('node.mjs');
    const faulty = faults({ for: '10 s', 'clock:kinds=hours,duration=5s': ['one'] });
    const error = async () => Number(await ask('/')) - Date.now();
    while (Math.abs(await error()) < 500) await sleep('500 ms');
    await one.start('sh', '-c', 'date +%s%3N');
    const shown = Number(one.output);
    assert.ok(Math.abs(Date.now() - shown) > 300, 'the clock is right');
    assert.ok(Math.abs(Number(await ask('/')) - shown) < 100, 'the clocks differ');
    await faulty;`,
  );
  expect(failureOf(result)).toBeUndefined();
});
