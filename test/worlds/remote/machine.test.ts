// @module-tag slow
// @module-tag serial
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { canInject } from '../../../src/worlds/hosts/real-time/existing-hosts/faults/support.ts';
import { clockScript, RESET_CLOCK } from '../../../src/worlds/remote/faults/clock.ts';
import { injectOnHosts } from '../../../src/worlds/remote/faults/inject.ts';
import { remoteAt } from '../../../src/worlds/remote/reach/addresses.ts';
import { RemoteHosts } from '../../../src/worlds/remote/remote-hosts.ts';
import { newRemoteRun } from '../../../src/worlds/remote/remote-run.ts';
import { noHosts, on, sshHosts } from './ssh-hosts.ts';

if (noHosts === undefined) sshHosts(1);
const open = async (address: string) => {
  const hosts = await RemoteHosts.open(new Map([['db', remoteAt(address)]]), newRemoteRun());
  onTestFinished(() => hosts.close());
  return hosts;
};

// The hosts have a stand-in for perl, which changes a file in place of the clock.
test.runIf(noHosts === undefined)(
  'a clock that stepped and drifted is set right, also when the run is over',
  async () => {
    const hosts = await open('ssh://n1');
    expect(hosts.can('clock/step')).toMatch(/^db: it is a container/);
    const { session } = hosts.host('db');
    expect(await injectOnHosts(hosts, { kind: 'clock/step', node: 'db', by: -1.5e9 })).toEqual({
      skew: -1.5e9,
    });
    await session.run(clockScript(['drift', 50_130]));
    expect(on('n1', 'cat /run/clock')).toBe(`999998500000 ${30 * 65_536} 10501\n`);
    expect(await injectOnHosts(hosts, { kind: 'clock/reset', node: 'db' })).toEqual({ skew: -1.5e9 });
    expect(on('n1', 'cat /run/clock')).toBe('1000000000000 0 10000\n');
    await session.run(clockScript(['step', 1_000_000]));
    await hosts.close();
    expect(on('n1', 'cat /run/clock')).toBe('1000000000000 0 10000\n');
  },
);

test.runIf(noHosts === undefined)('a process that got the number of an ended one is left alone', async () => {
  const { session } = (await open('ssh://n1')).host('db');
  const stranger = await session.run('sleep 100 >/dev/null 2>&1 & echo $! | tee "$here/strobe"');
  await session.run(RESET_CLOCK);
  expect(on('n1', `kill -TERM ${stranger} && echo alive`)).toBe('alive\n');
});

test.runIf(noHosts === undefined)('a full disk takes no more, and is emptied', async () => {
  const hosts = await open('ssh://n1');
  const write = 'head -c 100000 /dev/zero >/var/lib/momus/file 2>&1 && echo written || echo full';
  expect(await injectOnHosts(hosts, { kind: 'disk/enospc', node: 'db' }, () => '/var/lib/momus')).toEqual({
    left: 0,
  });
  expect(on('n1', write)).toContain('full');
  await injectOnHosts(hosts, { kind: 'disk/heal', node: 'db' }, () => '/var/lib/momus');
  expect(on('n1', write)).toBe('written\n');
});

test.runIf(noHosts === undefined)(
  'services of systemd are paused and killed, and go on when the run is over',
  async () => {
    on('n1', 'systemctl start shop');
    const state = () => on('n1', 'ps -o stat= -p $(cat /run/shop.pid) || echo gone')[0];
    const hosts = await open('ssh://n1/shop');
    await hosts.change('db', 'pause');
    await expect.poll(state).toBe('T');
    await hosts.change('db', 'resume');
    await expect.poll(state).toBe('S');
    await hosts.change('db', 'kill');
    await expect.poll(state).toBe('g');
    await hosts.close();
    await expect.poll(state).toBe('S');
  },
);

test.runIf(noHosts === undefined)('faults that would hit nothing are refused before the run', async () => {
  on('n1', 'systemctl kill --signal=KILL shop; cp /bin/sleep /run/chronyd');
  await expect.poll(() => on('n1', 'systemctl show --property=MainPID shop')).toBe('0\n');
  const daemon = on('n1', '/run/chronyd 100 >/dev/null 2>&1 & echo $!');
  onTestFinished(() => void on('n1', `kill ${daemon}`));
  for (const [service, why] of [
    ['shop', 'db: the service shop does not run there'],
    ['shoop', 'db: systemd knows no service shoop there'],
  ]) {
    const hosts = await open(`ssh://n1/${service}`);
    expect(canInject('process/kill', {}, hosts)).toBe(why);
    expect(canInject('clock/step', {}, hosts)).toMatch(
      /^db: chronyd runs there and would set the clock right/,
    );
    expect(canInject('network/cut', {}, hosts)).toBe(true);
  }
});

/** Puts a script before a program on the PATH; gives a function that reads the first line of each call. */
function standIn(program: string, script: string): () => string[] {
  const folder = mkdtempSync(join(tmpdir(), 'momus-stand-in-'));
  const log = join(folder, 'log');
  writeFileSync(join(folder, program), `#!/bin/sh\necho "$*" | head -n 1 >>${log}\n${script}`, {
    mode: 0o755,
  });
  const path = process.env.PATH;
  process.env.PATH = `${folder}:${path}`;
  onTestFinished(() => {
    process.env.PATH = path;
    rmSync(folder, { recursive: true });
  });
  return () => readFileSync(log, 'utf8').trim().split('\n');
}

test('a container whose engine is on another machine can be killed, but not cut off', async () => {
  const calls = standIn(
    'docker',
    'case $* in *IPAddress*) echo 10.1.2.3 ;; *State.Pid*) echo 1 c0ffee1d ;; esac',
  );
  const hosts = await open('docker://api');
  expect(canInject('network/cut', {}, hosts)).toMatch(/^db: the engine of api is not on this machine/);
  expect(canInject('process/kill', {}, hosts)).toBe(true);
  await hosts.change('db', 'kill');
  await hosts.close();
  expect(calls().slice(-2)).toEqual(['kill api', 'start api']);
});

test('kubectl is asked for a pod in its namespace, and nothing else', async () => {
  const calls = standIn(
    'kubectl',
    `case $* in
  *'config current-context') echo staging ;;
  *ownerReferences*) echo Always,,StatefulSet ;;
  *containerStatuses*) cat "$0.state" 2>/dev/null || echo '{"running":{}}' ;;
  *KILL*) echo '{"terminated":{}}' >"$0.state"; exit 137 ;;
  *jsonpath*) echo 10.1.2.3 ;;
  *' exec '*) echo 'network nft is missing there' ;;
esac`,
  );
  const hosts = await open('kubectl://pod/db-0?namespace=shop');
  expect(hosts.host('db').traits.address).toBe('10.1.2.3');
  expect(hosts.can('network/cut')).toBe('db: nft is missing there');
  expect(hosts.can('clock/step')).toMatch(/a pod has the clock .* of the machine below it/);
  await hosts.change('db', 'kill');
  await hosts.change('db', 'kill');
  await hosts.change('db', 'start');
  await hosts.close();
  for (const call of calls())
    expect(call).toMatch(/^--namespace=shop (config current-context|(get|exec|wait) pod\/db-0 )/);
  expect(calls().filter((call) => /KILL| wait /.test(call))).toEqual([
    expect.stringMatching(/ exec .* kill -s KILL /),
    expect.stringContaining('--for=condition=Ready'),
  ]);
});

test.each([
  [
    'a pod that does not restart',
    'kubectl://pod/db-0',
    '*ownerReferences*) echo Never,, ;;',
    /is not Always/,
  ],
  ['a pod with hostPID', 'kubectl://pod/db-0', '*ownerReferences*) echo Always,true,DaemonSet ;;', /hostPID/],
  [
    'a server that is process 1',
    'kubectl://pod/db-0',
    '*ownerReferences*) echo Always,, ;; */proc/1/comm*) echo etcd; exit 3 ;;',
    /etcd is process 1.*shareProcessNamespace/,
  ],
  ['a pod whose owner cannot be read', 'kubectl://pod/db-0', '*ownerReferences*) exit 1 ;;', /not verify/],
  ['a container started with --rm', 'docker://api', '*AutoRemove*) echo true ;;', /started with --rm/],
])('%s is never killed', async (_, address, answer, why) => {
  const calls = standIn(
    address.split(':')[0]!,
    `case $* in ${answer} *IPAddress* | *podIP*) echo 10.1.2.3 ;; esac`,
  );
  const hosts = await open(address);
  expect(canInject('process/kill', {}, hosts)).toMatch(why);
  await expect(hosts.change('db', 'kill')).rejects.toThrow(why);
  await hosts.close();
  expect(calls().filter((call) => /\b(delete|kill|start|wait) /.test(call))).toEqual([]);
});

test.runIf(noHosts === undefined)('a transient unit of systemd is never killed', async () => {
  const hosts = await open('ssh://n1/once');
  await expect(hosts.change('db', 'kill')).rejects.toThrow(/once is a transient unit/);
});
