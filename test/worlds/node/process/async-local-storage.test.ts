// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('AsyncLocalStorage knows who asked, after timers, awaits, sockets and files', () => {
  const ran = runFiles({
    'main.cjs': `
      const { AsyncLocalStorage } = require('async_hooks');
      const { readFile } = require('fs/promises');
      const http = require('http');
      const who = new AsyncLocalStorage();
      const server = http.createServer((request, response) => {
        who.run(request.url, async () => {
          await new Promise((resolve) => setTimeout(resolve, request.url === '/a' ? 20 : 10));
          await readFile(__filename);
          response.end(who.getStore());
        });
      }).listen(80, () => {
        let left = 2;
        for (const name of ['/a', '/b']) who.run(name + '!', () => {
          http.get('http://localhost' + name, (response) => response.on('data', (data) => {
            console.log(String(data), who.getStore());
            if (--left === 0) server.close();
          }));
        });
      });
    `,
  });
  expect(ran).toMatchObject({ stdout: '/b /b!\n/a /a!\n', stderr: '', code: 0 });
});

test('AsyncLocalStorage knows who asked, after work of other threads and messages', () => {
  const ran = runFiles({
    'main.cjs': `
      const { AsyncLocalStorage } = require('async_hooks');
      const { pbkdf2, randomBytes } = require('crypto');
      const { createGzip, gzip } = require('zlib');
      const who = new AsyncLocalStorage();
      const say = (what) => () => console.log(what, who.getStore());
      who.run('ann', () => {
        randomBytes(4, say('randomBytes'));
        pbkdf2('secret', 'salt', 1, 8, 'sha1', say('pbkdf2'));
        gzip('text', say('gzip'));
        createGzip().on('end', say('stream')).end('text').resume();
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => { say('message')(); port1.close(); };
        port2.postMessage(1);
      });
    `,
  });
  const said = ['gzip', 'message', 'pbkdf2', 'randomBytes', 'stream'].map((what) => `${what} ann`);
  expect(ran.stdout.trim().split('\n').toSorted()).toEqual(said);
});
