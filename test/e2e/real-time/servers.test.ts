// @module-tag slow
// @module-tag e2e
// @module-tag serial
// In real time a seed does not determine the run, so a pass must hold under every timing, and a violation may take several seeds.
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { ETCD, POSTGRES, REDIS, SSH_HOSTS } from '../../suite/requirements.ts';
import { nightlyUnless } from '../../suite/tags.ts';
import { Project, projects, wordsOf } from '../project.ts';
import { unprivileged } from '../unprivileged.ts';
import { expectFound, hasLinuxWorld, script, withSshHosts } from './setup.ts';

const { installed } = projects();

const STALE_READS =
  '--param reads=serializable --nemesis partition:kinds=one+halves,interval=1s,duration=4s --workload register:keys=1 --time-limit 15s --settle 3s';

/** Opens /dev/net/tun and /dev/fuse to all users, as udev does, in a mount namespace of its own. */
const OPEN_DEVICES = `
  mount -t tmpfs tmpfs /mnt
  mknod -m 666 /mnt/tun c 10 200 && mount --bind /mnt/tun /dev/net/tun
  mknod -m 666 /mnt/fuse c 10 229 && mount --bind /mnt/fuse /dev/fuse
  exec "$@"`;

const canRun = hasLinuxWorld && [ETCD, POSTGRES, REDIS, SSH_HOSTS].every((need) => need.isMet());

// Each commit runs etcd and Redis. The nightly tier also runs PostgreSQL.
describe.runIf(canRun)('real servers', { tags: ['needs-tun'] }, () => {
  let project: Project;

  beforeAll(async () => {
    project = installed();
    const servers = 'etcd redis-sentinel postgres';
    // This fails if a Debian package is missing, so `--install` adds only the npm packages and never runs apt.
    await new Project(ROOT).run(`node bin/momus.mjs doctor ${servers}`);
    await project.run(`momus doctor --install ${servers}`);
  });

  for (const args of [
    'redis-sentinel --world linux --workload set --nemesis none --time-limit 5s --settle 1s',
    'postgres --world linux --workload append --nemesis none --time-limit 5s --settle 1s',
  ])
    test(`momus test ${args} is valid`, nightlyUnless(args.startsWith('redis')), async () => {
      await project.momus(`test ${args} --seed 1`);
    });

  test('etcd is linearizable for an unprivileged user', async () => {
    const { home, momus } = unprivileged(project);
    const args =
      'test etcd --world linux --nodes 3 --nemesis partition,kill,clock,disk --rate 20 --time-limit 10s --settle 3s --seed 1';
    await home.run([
      ...wordsOf('unshare --mount --propagation private sh -ec'),
      OPEN_DEVICES,
      'sh',
      ...momus,
      ...wordsOf(args),
    ]);
  });

  test('etcd is linearizable on hosts that ssh reaches', async () => {
    const args =
      'test etcd --host ssh://n1 --host ssh://n2 --host ssh://n3 --nemesis partition:kinds=one,interval=1s,duration=2s --rate 20 --time-limit 4s --settle 2s --seed 1';
    await withSshHosts(project, async (prefix) => {
      expect(await project.run([...prefix, 'momus', ...wordsOf(args)])).toMatch(/ [1-9]\d* faults? /);
    });
  });

  test('serializable reads of etcd are stale', { tags: ['nightly'] }, () =>
    expectFound(project, `etcd --world linux ${STALE_READS}`, 'stale-read'),
  );

  test('interrupted runs leave nothing behind', async () => {
    await project.run([
      'node',
      script('leftovers.mjs'),
      ...wordsOf('etcd --runs 1 --ends SIGKILL --within 8000 --seed 1'),
    ]);
  });
});
