import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { nemeses } from '../../nemeses/registry.ts';
import { FAULT_KINDS, type FaultKind, findFaultDeclaration } from '../../src/core/faults/kinds.ts';
import { valuesOf } from './schedule.ts';

// What the compiler can't see when a kind of fault is added: see "Add a fault" in CONTRIBUTING.md.

test('every kind of fault and repair is used by a nemesis, with all that it can do', () => {
  const used = new Set(
    Object.values(nemeses).flatMap((nemesis) => {
      const { kinds } = nemesis.parameters;
      const given = kinds?.type === 'choices' ? { kinds: kinds.of } : {};
      const variants = 'process' in nemesis.parameters ? [given, { process: 'db' }] : [given];
      return variants.flatMap((values) => [...nemesis.uses(valuesOf(nemesis, values))]);
    }),
  );
  expect([...used].sort()).toEqual([...FAULT_KINDS].sort());
});

test('a repair is no fault itself', () => {
  for (const kind of FAULT_KINDS) {
    const repair = findFaultDeclaration(kind)?.repair;
    if (repair) expect(findFaultDeclaration(repair), kind).toBeUndefined();
  }
});

/** Faults that need a cluster: `test/systems/membership.test.ts` and `test/systems/servers/maintenance.test.ts` show their effects. */
const SHOWN_ELSEWHERE: readonly FaultKind[] = [
  // See `test/run/roles/one-process.test.ts`.
  'process/kill-one',
  'process/pause-one',
  'process/restore',
  'members/leave',
  'members/join',
  'maintenance/run',
  'maintenance/restart',
  // See `test/run/operations`.
  'maintenance/upgrade',
  'maintenance/wipe',
  'maintenance/procedure',
];

test('a conformance test shows the harm of every other kind, the same one in every world', () => {
  const cases = readFileSync(new URL('../worlds/conformance/cases.ts', import.meta.url), 'utf8');
  const missing = FAULT_KINDS.filter((kind) => !cases.includes(`'${kind}'`));
  expect(missing).toEqual(SHOWN_ELSEWHERE);
});
