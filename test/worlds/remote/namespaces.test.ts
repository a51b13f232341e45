// @module-tag slow
// @module-tag serial
import { spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { undoNetwork } from '../../../src/worlds/remote/faults/network.ts';
import { KILL_ALL } from '../../../src/worlds/remote/reach/pods.ts';
import { PID_NAMESPACES, SUPERUSER } from '../../suite/requirements.ts';
import { project } from '../node/project.ts';

const can = SUPERUSER.isMet() && PID_NAMESPACES.isMet();

test.runIf(can).each([
  ['tini', 'server ended with 137'],
  ['etcd', 'etcd\nserver ended with 143'],
])('the kill of a pod whose process 1 is %s', (name, output) => {
  const init = join(project({}), name);
  copyFileSync('/bin/sh', init);
  const script = 'sleep 100 & sh -c "$1" || kill $!; wait $!; echo server ended with $?';
  const { stdout } = spawnSync(
    'unshare',
    ['--pid', '--fork', '--mount-proc', init, '-c', script, name, KILL_ALL],
    { encoding: 'utf8' },
  );
  expect(stdout.trim()).toBe(output);
});

test.runIf(can)("healing finds a container's devices, which the machine's /sys does not list", () => {
  // Like `nsenter --net`, this keeps the machine's /sys. The `tc` stands for a kernel with a delay on that device.
  const folder = project({ delayed: '' });
  const tc = `tc() { case $* in
    'qdisc show') [ ! -e delayed ] || echo 'qdisc prio 4d6f: dev inner0 root refcnt 2 bands 16' ;;
    'qdisc del dev inner0 root') rm delayed ;;
  esac; }`;
  const { stdout } = spawnSync(
    'unshare',
    ['--net', 'sh', '-c', `${tc}; ${undoNetwork('momus_test')} && ls && echo healed`],
    { cwd: folder, encoding: 'utf8' },
  );
  expect(stdout).toBe('healed\n');
});
