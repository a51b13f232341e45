// @module-tag slow
// @module-tag serial
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { ROOT } from '../../source-files.ts';
import { inWorld, nightlyUnless } from '../../suite/tags.ts';
import { project } from '../node/project.ts';
import { noHosts, sshHosts } from '../remote/ssh-hosts.ts';

const SERVER = fileURLToPath(new URL('./stopping-server.mjs', import.meta.url));

const NEMESIS = 'maintenance:kinds=restart,interval=200ms,duration=60s';
const FLAGS = `--param bound=4 --rate 10 --time-limit 1s --settle 1s --seed 1 --no-report --accept nothing-checked=short --nemesis ${NEMESIS}`;

const hosts = noHosts === undefined ? sshHosts(2) : undefined;

for (const [world, mode, isInCi] of [
  ['linux', 'wrapped hangs', true],
  ['running', 'hangs', false],
  ['running', 'sigint', false],
] as const)
  test.runIf((world === 'linux' ? whyNoLinuxWorld() : noHosts) === undefined)(
    `the shutdown "${mode}" is judged in the ${world} world`,
    inWorld(world, nightlyUnless(isInCi)),
    async () => {
      const cwd = project({});
      const args = [
        join(ROOT, 'bin/momus.mjs'),
        'test',
        SERVER,
        '--param',
        `mode=${mode}`,
        ...FLAGS.split(' '),
      ];
      // The hosts are reachable only from their own network namespace.
      const { stdout } =
        world === 'linux'
          ? spawn(process.execPath, [...args, '--world', 'linux'], {
              cwd,
              stdio: ['ignore', 'pipe', 'inherit'],
            })
          : hosts!.spawn(process.execPath, [...args, '--host', 'ssh://n1', '--host', 'ssh://n2'], cwd);
      expect(await text(stdout)).toContain(mode.endsWith('hangs') ? 'liveness: hung-shutdown' : '✓ valid');
      const history = readFileSync(join(cwd, '.momus/runs/stopping-server-1/history.jsonl'), 'utf8');
      expect(history.includes('maintenance/done')).toBe(!mode.endsWith('hangs'));
    },
  );
