import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registry } from '../../../src/run/registry.ts';

test.each([
  [{ process: 'etcd' }, 'etcd'],
  [{ process: 'patroni/child' }, 'postgres'],
  [{ process: 'patroni', hosts: 'postgres1' }, 'postgres1'],
])('a kill with %o targets %s', (parameters, hosts) => {
  const systemParameters = { replication: 'sync', 'separate-etcd': true };
  const nemeses = [{ name: 'kill', parameters }];
  const { spec } = resolveSpec({ system: 'postgres', systemParameters, seed: 1, nemeses }, registry);
  expect(spec.nemeses[0]!.parameters.hosts).toBe(hosts);
});
