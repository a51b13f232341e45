import { expect, test, vi } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registry } from '../../../src/run/registry.ts';
import { findRecordedFaults } from '../../../src/search/regress/moved-faults.ts';

test.each([
  [{ optional: true }, 0],
  [{ optional: true, nth: 2 }, 1],
  [{ optional: false }, 1],
])('in a workload, only a fault at a particular call is sought again: %o', async (aim, surveys) => {
  const { spec } = resolveSpec({ system: 'etcd', seed: 1 }, registry);
  const faults = [{ at: 0, kind: 'network/reset', links: [['clients', 'n1']], on: 'call', ...aim }];
  const probes = { try: vi.fn(async () => []) };
  await findRecordedFaults(spec, { faults } as never, probes as never);
  expect(probes.try).toHaveBeenCalledTimes(surveys);
});
