// Compares the CPU time of one test with a JavaScript client and with the example drivers.
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { table } from '../src/report/layout.ts';
import { cpuTime } from './measuring.ts';

const ROOT = join(import.meta.dirname, '../..');
const FLAGS = '--nemesis reconnect:kind=lost-responses --time-limit 20s --rate 100 --seed 1'.split(' ');

const JAVASCRIPT = `({ nodes }) => {
  let redis;
  return {
    async open() {
      redis = new Redis(nodes[0].address, { retryStrategy: null }).on('error', () => {});
    },
    async invoke({ f, value }) {
      if (f === 'read') return { type: 'ok', value: Number(await redis.get('counter')) };
      await redis.incrby('counter', value);
      return { type: 'ok' };
    },
    close: async () => redis.disconnect(),
  };
}`;

const CLIENTS: Readonly<Record<string, string>> = {
  'JavaScript, ioredis': JAVASCRIPT,
  'Go, a process per client': "programClient(({ address }) => ['./driver', address])",
  'Python, shared': "programClient(['/usr/bin/python3', 'driver.py', '0'], { shared: true })",
  'Python, a process per client': "programClient(['/usr/bin/python3', 'driver.py', '0'])",
};

function medianSeconds(newClient: string, cwd: string): number {
  const module = `
    import { programClient } from 'momus/servers';
    ${newClient === JAVASCRIPT ? "import Redis from 'ioredis';" : ''}
    import { system as redis } from './redis.mjs';
    export const system = { ...redis, deploy: (options) => ({ ...redis.deploy(options), newClient: ${newClient} }) };`;
  writeFileSync(join(cwd, 'measured.mjs'), module);
  const seconds = Array.from({ length: 3 }, () => {
    const before = cpuTime();
    // A run that is not valid throws.
    execaSync(process.execPath, [join(ROOT, 'bin/momus.mjs'), 'test', './measured.mjs', ...FLAGS], { cwd });
    return cpuTime() - before;
  });
  return seconds.sort((a, b) => a - b)[1]!;
}

const project = mkdtempSync(join(tmpdir(), 'momus-clients-'));
try {
  cpSync(join(ROOT, 'examples/clients'), project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{}');
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/momus'));
  symlinkSync(join(ROOT, 'node_modules/ioredis'), join(project, 'node_modules/ioredis'));
  execaSync('go', ['build', 'driver.go'], { cwd: project });
  const results = Object.entries(CLIENTS).map(
    ([name, client]) => [name, medianSeconds(client, project)] as const,
  );
  const rows = results.map(([name, seconds]) => [
    name,
    `${seconds.toFixed(1)} s`,
    (seconds / results[0]![1]).toFixed(2),
  ]);
  console.log(table([['client', 'CPU time', 'ratio'], ...rows]));
} finally {
  rmSync(project, { recursive: true });
}
