// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { projectWith } from './project-with.ts';

const unsupported = await whyNoVirtualTime();

test('simulated and traced programs find hosts by the same names', async ({ skip }) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const folder = projectWith([], {
    'asks.mjs': `
      import dns from 'node:dns/promises';
      const questions = {
        lookup: ['db', 'localhost', 'nowhere'].map((name) => () => dns.lookup(name, { all: true })),
        resolve4: ['DB', 'localhost', 'nowhere'].map((name) => () => dns.resolve4(name)),
        others: [
          () => dns.resolve6('db'), () => dns.resolveAny('db'), () => dns.resolveSrv('_postgresql._tcp.db'),
          () => dns.resolvePtr('2.0.0.10.in-addr.arpa'), () => dns.resolveMx('db'), () => dns.resolveTxt('nowhere'),
        ],
      };
      for (const [kind, all] of Object.entries(questions))
        for (const ask of all) console.log(kind, JSON.stringify(await ask().catch(({ message }) => message)));
      console.log(dns.getServers());`,
    'it.test.mjs': `
      import assert from 'node:assert/strict';
      import { test } from 'momus/test';
      test('it', async ({ host, sleep }) => {
        host('db');
        const [simulated, traced] = [host('simulated'), host('traced')];
        await simulated.start('asks.mjs');
        await traced.start('env', 'node', 'asks.mjs').catch(() => {});
        await sleep('1 s');
        assert.match(simulated.output, /"name":"db","port":5432/);
        assert.equal(traced.output, simulated.output);
      });`,
  });
  const task = { file: join(folder, 'it.test.mjs'), test: 'it', seed: 1, traced: 'as needed' } as const;
  expect(await runInWorker(task)).toMatchObject({ thrown: undefined, traced: ['env'] });
});
