// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { momus } from './momus.ts';

test('doctor says what the machine can do, and of each server where it is, or which package brings it', async () => {
  const asked = await momus('doctor', 'etcd', '--json');
  const { ok, machine, servers } = JSON.parse(asked.out);
  expect(machine.map(({ what }: { what: string }) => what)).toEqual([
    ...['nodes and network', 'tools', 'clocks', 'disks', 'processes', 'virtual time', 'containers', 'images'],
  ]);
  expect(servers).toMatchObject([{ system: 'etcd', binaries: [{ binary: { package: 'etcd-server' } }] }]);
  // Only compose files need an engine for containers.
  const needed = machine.filter(({ isOptional = false }) => !isOptional);
  const all = [...needed.map((one: { ok: boolean }) => one.ok), servers[0].binaries[0].path !== null];
  expect(ok).toBe(all.every(Boolean));
  expect(asked.code).toBe(ok ? 0 : 1);
  const { path, binary } = servers[0].binaries[0];
  const place = path ?? `Debian package ${binary.package}`;
  expect((await momus('doctor', 'etcd')).out).toMatch(new RegExp(`etcd .*${place}`));
});

test('doctor says which package of npm a server needs', async () => {
  const asked = await momus('doctor', 'postgres', '--json');
  expect(JSON.parse(asked.out).servers).toMatchObject([
    { system: 'postgres', npm: [{ package: { name: 'pg', version: '8.23.1' }, version: '8.23.1' }] },
  ]);
  expect((await momus('doctor', 'postgres')).out).toMatch(/pg +8\.23\.1 +npm package pg@8\.23\.1/);
});

test.skipIf(process.getuid?.() !== 0)('doctor --clean does nothing else, and says what it did', async () => {
  const asked = await momus('doctor', '--clean', '--json');
  expect(JSON.parse(asked.out)).toMatchObject({ cleaned: expect.any(Array), failures: [] });
  expect(asked.code).toBe(0);
  expect((await momus('doctor', '--clean')).out).toMatch(
    /^(nothing to clean up|\d+ dead runs? cleaned up)\n?$/,
  );
});

test.each([
  [['doctor', '--clean', '--install'], "option '--clean' cannot be used with option '--install'"],
  [['doctor', 'etcdd'], 'doctor: unknown value "etcdd" (did you mean "etcd"?)'],
  [
    ['test', 'raft', '--world', 'mars'],
    '--world: unknown value "mars"; choose from auto, sim, virtual, linux',
  ],
  [
    ['test', 'etcd', '--world', 'sim'],
    "etcd can't be deployed in the sim world, which runs only Node programs; supported worlds: virtual, linux",
  ],
  [['test', 'raft', '--capture'], 'capture: supported only in the linux world'],
  [['test', 'etcd', '--disk', 'wet'], '--disk: unknown value "wet"; choose from faulty, plain'],
  [['test', 'etcd', '--nodes', '50'], 'etcd runs on 1 to 9 nodes, not on 50'],
  [
    ['test', 'etcd', '--world', 'linux', '--verify-determinism'],
    '--verify-determinism: the linux world is not deterministic; the sim and virtual worlds are',
  ],
])('%j is refused with one line', async (args, line) => {
  const { code, err } = await momus(...args);
  expect(err).toMatch(/^momus: [^\n]*\n?$/);
  expect(err).toContain(line);
  expect(code).toBe(64);
});

test('a file that is not there is refused', async () => {
  const { code, err } = await momus('test', './nowhere.ts');
  expect(err).toContain('./nowhere.ts: no such file');
  expect(code).toBe(64);
});

test('whoever names a compose file hears how to test it', async () => {
  const { code, err } = await momus('test', 'compose.yaml');
  expect(err).toContain('momus init compose.yaml writes a test');
  expect(code).toBe(64);
});
