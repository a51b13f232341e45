// @module-tag slow
// @module-tag serial
// @module-tag nightly
// Faults that need a separate kernel, clock and systemd, on three emulated machines.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CLIENTS } from '../../../src/core/faults/fault.ts';
import { injectOnHosts } from '../../../src/worlds/remote/faults/inject.ts';
import { remoteAt } from '../../../src/worlds/remote/reach/addresses.ts';
import { RemoteHosts } from '../../../src/worlds/remote/remote-hosts.ts';
import { newRemoteRun } from '../../../src/worlds/remote/remote-run.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { EMULATORS } from '../../suite/requirements.ts';
import { arriving, killAmidFaults, LEFT, noHosts, on, sshHosts } from './ssh-hosts.ts';

const { MOMUS_MACHINE_DISK: builtDisk, MOMUS_INTERRUPTED_RUNS: interruptedRuns = '2' } = process.env;
const temporary = temporaryFolder();
const machines =
  noHosts === undefined && EMULATORS.isMet() ? sshHosts(3, () => builtDisk ?? buildDisk()) : undefined;
const onMachines = (name: string, act: () => Promise<void>) => test.runIf(machines)(name, act, 3_600_000);

function buildDisk(): string {
  const disk = temporary('disk');
  execFileSync(join(ROOT, 'scripts/debian-machine.sh'), [disk, 'nodejs', 'postgresql']);
  return disk;
}

async function open(...addresses: string[]): Promise<RemoteHosts> {
  const remotes = new Map(addresses.map((url, i) => [`n${i + 1}`, remoteAt(url)]));
  const hosts = await RemoteHosts.open(remotes, newRemoteRun());
  onTestFinished(() => hosts.close());
  return hosts;
}

const CLOCK = `
my ($wall, $timex) = ("\\0" x 16, "\\0" x 208);
my ($ahead, $between);
do {
  my @raw = map { syscall(228, $_, $wall); my @time = unpack("q2", $wall); $time[0] + $time[1] / 1e9 } 4, 0, 4;
  ($ahead, $between) = ($raw[1] - $raw[0], $raw[2] - $raw[0]);
} while $between > 0.005;
syscall(159, $timex);
my ($frequency, $tick) = unpack("x16 q x64 q", $timex);
print $ahead, " ", ($tick - 1e4) * 100 + $frequency / 65536;`;

/** How far the clock of a machine is from its oscillator (s), and how much faster the kernel lets it go (ppm). */
function clockOf(host: string): { ahead: number; ppm: number } {
  const [ahead, ppm] = on(host, `perl -e '${CLOCK}'`).split(' ').map(Number);
  return { ahead: ahead!, ppm: ppm! };
}

onMachines('clocks step, drift and jump, and are right afterwards', async () => {
  const before = clockOf('n1');
  const skew = () => clockOf('n1').ahead - before.ahead;
  const hosts = await open('ssh://admin@n1');
  await injectOnHosts(hosts, { kind: 'clock/step', node: 'n1', by: -100.5e9 });
  expect(skew()).toBeCloseTo(-100.5, 1);
  await injectOnHosts(hosts, { kind: 'clock/drift', node: 'n1', ppm: 50_130 });
  expect(clockOf('n1').ppm).toBe(50_130);
  await expect.poll(skew).toBeGreaterThan(-100.2);
  await injectOnHosts(hosts, { kind: 'clock/reset', node: 'n1' });
  await injectOnHosts(hosts, { kind: 'clock/strobe', node: 'n1', by: 30e9, period: 0.3e9, lasts: 600e9 });
  for (const by of [30, 0, 30]) await expect.poll(skew).toBeCloseTo(by, 0);
  await hosts.close();
  expect(skew()).toBeCloseTo(0, 1);
  expect(clockOf('n1').ppm).toBe(0);
});

onMachines('packets are held back and doubled, but not those of ssh', async () => {
  const before = on('n1', 'tc qdisc');
  const hosts = await open('ssh://n1', 'ssh://n2', 'ssh://n3');
  const toAll = ['n2', CLIENTS].map((to) => ['n1', to] as const);
  await injectOnHosts(hosts, {
    kind: 'network/shape',
    links: toAll,
    policy: { latency: { base: 250e9, tail: 0 } },
  });
  expect([await arriving('n1', 'n2', 20, 'node'), await arriving('n1', 'n3', 20, 'node')]).toEqual([0, 1]);
  // The queue may also hold a few packets of other connections.
  expect(on('n1', 'tc -s qdisc')).toMatch(/backlog \w+ 2\dp/);
  await injectOnHosts(hosts, { kind: 'network/unshape' });
  await injectOnHosts(hosts, { kind: 'network/shape', links: toAll, policy: { duplicate: 1 } });
  expect(await arriving('n1', 'n2', 20, 'node')).toBe(2);
  await hosts.close();
  expect(on('n1', 'tc qdisc')).toBe(before);
});

onMachines(
  'a service of systemd is paused and killed, and one that stands for others is refused',
  async () => {
    on('n1', 'systemctl start postgresql');
    onTestFinished(() => void on('n1', 'systemctl stop postgresql postgresql@15-main'));
    const whole = await open('ssh://n1/postgresql');
    expect(whole.has('service')).toMatch(
      /no processes of its own; name one of its parts: postgresql@15-main/,
    );
    const hosts = await open('ssh://admin@n1/postgresql@15-main');
    const stopped = () => on('n1', 'ps -C postgres -o state= | sort -u; :');
    await hosts.change('n1', 'pause');
    await expect.poll(stopped).toBe('T\n');
    await hosts.change('n1', 'kill');
    await expect.poll(stopped).toBe('');
    await hosts.close();
    await expect.poll(stopped).toBe('S\n');
  },
);

onMachines('runs that are killed amid faults leave nothing, and no skewed clock', async () => {
  const hosts = ['n1', 'n2'];
  const before = hosts.map(clockOf);
  for (let seed = 0; seed < Number(interruptedRuns); seed++) {
    await killAmidFaults(seed, 'hit', hosts);
    for (const host of hosts) await expect.poll(() => on(host, LEFT)).toBe('');
    const right = before.map(({ ahead, ppm }) => ({ ahead: expect.closeTo(ahead, 1), ppm }));
    expect(hosts.map(clockOf), `seed ${seed}`).toEqual(right);
  }
});
