import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { worldsOf } from '../../../src/core/world/system.ts';
import { registry } from '../../../src/run/registry.ts';

const cases = Object.values(registry.systems).flatMap((system) =>
  worldsOf(system)
    .filter((world) => world === 'sim' || system.assumes.timing !== 'synchronous')
    .map((world) => [system.name, world] as const),
);

// A worker thread is given the resolved spec and resolves it once more; so does a replay.
test.each(cases)(
  '%s in the %s world: a spec with its defaults written out means the same',
  (system, world) => {
    const usual = () => resolveSpec({ system, seed: 1, nemeses: [] }, registry).spec.nodes;
    const hosts =
      world === 'running' ? Array.from({ length: usual() }, (_, i) => `ssh://n${i + 1}`) : undefined;
    const { spec } = resolveSpec({ system, world, hosts, seed: 1, nemeses: [] }, registry);
    expect(resolveSpec(spec, registry).spec).toEqual(spec);
  },
);
