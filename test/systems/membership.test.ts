// @module-tag slow
import { expect, test } from 'vitest';
import type { Nemesis } from '../../nemeses/nemesis.ts';
import type { FaultKind } from '../../src/core/faults/fault.ts';
import { limit } from '../../src/core/generator/limits.ts';
import { repeat } from '../../src/core/generator/operations.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { Happening } from '../../src/core/world/happening.ts';
import { BENIGN } from '../../src/core/world/system-model.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { scriptOf } from '../../src/run/perform/script-of.ts';
import { registry } from '../../src/run/registry.ts';

const spec = (system: string, more: object = {}) =>
  resolveSpec(
    { system, nemeses: [{ name: 'membership', parameters: {} }], timeLimit: 15e9, seed: 1, ...more },
    registry,
  );

test('nodes leave a Raft cluster that goes on, and join it again', async () => {
  for (const seed of [1, 2, 3]) {
    const memberships: string[][] = [];
    const onHappening = (happening: Happening) => {
      if (happening.what === 'trace' && typeof happening.event === 'object' && happening.event !== null)
        if ('members' in happening.event) memberships.push(happening.event.members as string[]);
    };
    const { outcome } = await runSpec(spec('raft', { seed }), { onHappening });
    expect(outcome.valid).toBe(true);
    const sizes = memberships.map(({ length }) => length);
    expect(Math.min(...sizes)).toBeLessThan(5);
    expect(sizes.at(-1)).toBe(5);
  }
});

test('a cluster whose members are fixed refuses it', async () => {
  await expect(runSpec(spec('abd'))).rejects.toThrow(
    "nemesis membership uses members/leave, which the sim world can't do: the nodes of this system neither join nor leave",
  );
});

test('a script of faults that the world cannot inject is refused before the run', async () => {
  const script = { faults: [{ at: 1e9, kind: 'members/leave', node: 'n1' } as const] };
  await expect(runSpec(spec('abd', { nemeses: [], script }))).rejects.toThrow(
    "the script uses members/leave, which the sim world can't do",
  );
});

/** A run on nodes whose cluster is fixed, with a nemesis that injects one kind of fault and declares others. */
function runWith(kind: string, uses: readonly string[]) {
  const nemesis: Nemesis = {
    ...{ name: 'own', about: 'a nemesis of a user', parameters: {}, permits: () => BENIGN },
    uses: () => new Set(uses as FaultKind[]),
    generator: () => limit(2, repeat({ f: kind, value: { node: 'n1' } })),
  };
  const all = { ...registry, nemeses: { ...registry.nemeses, own: nemesis } };
  const nemeses = [{ name: 'own', parameters: {} }];
  return runSpec(resolveSpec({ system: 'abd', nemeses, timeLimit: 1e9, seed: 1 }, all));
}

test('a kind of fault that does not exist is refused before the run', async () => {
  await expect(runWith('dns/fail', ['dns/fail'])).rejects.toThrow(
    "nemesis own uses dns/fail, which the sim world can't do: there is no such kind of fault",
  );
});

test('faults that a nemesis did not declare are refused one by one, and stand in no script of the run', async () => {
  for (const kind of ['members/leave', 'dns/fail']) {
    const { outcome, history } = await runWith(kind, []);
    const vacuity = outcome.verdicts.find(({ checker }) => checker === 'vacuity');
    expect(JSON.stringify(vacuity)).toContain(`${kind} never took effect: the`);
    expect(scriptOf(history, outcome.spec).faults).toEqual([]);
  }
});
