import { expect, test } from 'vitest';
import { isEquivalent } from './machine.ts';

const EXACT = { node: 20, cpu: 'AMD', kernel: '6.1', isRoot: true, tmpdir: '/tmp', files: { etcd: 'a' } };
const DEBIAN = { ...EXACT, packages: ['etcd-server:amd64 3.4.23'] };

test.each([{ cpu: 'Intel' }, { kernel: '6.2' }, { files: { etcd: 'b' } }])(
  'a machine with %j must reproduce a run only if it has the recorded packages',
  (change) => {
    expect(isEquivalent(DEBIAN, { ...DEBIAN, ...change })).toBe(true);
    expect(isEquivalent(DEBIAN, { ...EXACT, ...change })).toBe(false);
    expect(isEquivalent(EXACT, { ...EXACT, ...change })).toBe(false);
  },
);

test.each([
  { packages: ['etcd-server:amd64 3.5.16'] },
  { node: 22 },
  { isRoot: false },
  { tmpdir: '/var/tmp' },
])('a machine with %j need not reproduce a run', (change) => {
  expect(isEquivalent(DEBIAN, { ...DEBIAN, ...change })).toBe(false);
});

test('the recording machine must reproduce a run without a list of packages', () => {
  expect(isEquivalent(EXACT, DEBIAN)).toBe(true);
});
