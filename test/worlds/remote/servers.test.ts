// @module-tag slow
// @module-tag serial
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ProcessDeployment } from '../../../src/core/world/process-deployment.ts';
import { findPrograms } from '../../../src/worlds/remote/machine-programs.ts';
import { remoteAt } from '../../../src/worlds/remote/reach/addresses.ts';
import { RemoteHosts } from '../../../src/worlds/remote/remote-hosts.ts';
import { newRemoteRun } from '../../../src/worlds/remote/remote-run.ts';
import { ServersRun } from '../../../src/worlds/remote/servers-run.ts';
import { SYSTEM_FOLDERS } from '../../../src/worlds/servers/program-folders.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { noHosts, on, sshHosts } from './ssh-hosts.ts';

const temporary = temporaryFolder();
const onHosts = test.runIf(noHosts === undefined);
if (noHosts === undefined) sshHosts(1);

async function open(): Promise<RemoteHosts> {
  const hosts = await RemoteHosts.open(new Map([['n1', remoteAt('ssh://n1')]]), newRemoteRun());
  onTestFinished(() => hosts.close());
  return hosts;
}

onHosts('a server is found with what comes with it, also behind a link', async () => {
  // The host has mounts of its own.
  on('n1', 'mount -t tmpfs tmpfs /usr/local/sbin && mkdir /run/db && cp /bin/true /run/db/db');
  on('n1', 'cp /bin/true /run/db/db-init && ln -s /run/db/db /usr/local/sbin/db');
  const db = { binary: 'db', beside: ['db-init'], package: 'db' };
  const half = { binary: 'sh', beside: ['sh-init'], package: 'sh' };
  const library = { binary: '/usr/lib/db-library', package: 'db-library' };
  const brought = { binary: '/usr/lib/db-own', neededBy: 'db', package: 'db-own' };
  const { session } = (await open()).host('n1');
  expect(
    await findPrograms(session, [half, db, library, brought, { binary: '/etc', package: 'etc' }]),
  ).toEqual({
    missing: [half, library],
    path: ['/run/db', ...SYSTEM_FOLDERS].join(':'),
  });
});

onHosts('the logs that a server writes to files are fetched', async () => {
  const deployment = {
    startsWithin: 60e9,
    files: () => ({ 'logs/today': 'all is well\n' }),
    processes: () => [{ name: 'server', command: ['sleep', '1000'] }],
    ready: async ({ id }) => run.cluster.running(id),
    logs: ({ home }) => [join(home, 'never-written'), join(home, 'logs')],
  } satisfies Partial<ProcessDeployment> as unknown as ProcessDeployment;
  const folder = temporary('run');
  const run: ServersRun = new ServersRun(
    await open(),
    deployment,
    new Map([['n1', '/usr/bin:/bin']]),
    folder,
  );
  await run.start();
  await run.stop();
  expect(readFileSync(join(folder, 'logs/n1/logs/today'), 'utf8')).toBe('all is well\n');
});

onHosts('momus doctor says which faults a host can have, and which programs it lacks', async () => {
  on('n1', 'mount -t tmpfs tmpfs /usr/share');
  onTestFinished(() => void on('n1', 'umount /usr/share'));
  const { code, out } = await momus('doctor', 'zookeeper', '--host', 'ssh://n1');
  expect(out).toMatch(/✓ +partitions, lost packets/);
  expect(out).toMatch(/– +clocks that step and drift +it is a container/);
  expect(out).toMatch(/✗ +zkServer.sh +missing: Debian package zookeeper/);
  expect(code).toBe(1);
});

test('momus doctor installs nothing in containers', async () => {
  const { code, err } = await momus('doctor', '--install', '--host', 'docker://api');
  expect(err).toContain('servers can only be installed over ssh, not on docker://api');
  expect(code).toBe(64);
});
