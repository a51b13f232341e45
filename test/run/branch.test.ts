// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { History } from '../../histories/history.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registryWith } from '../../src/run/user-files/registry-with.ts';

const AT = 2 * SECOND;
const RAFT = { system: 'raft', timeLimit: 4 * SECOND, settle: SECOND } as const;

test.each([
  ['an algorithm', RAFT],
  ['a script in steady mode', { ...RAFT, nemeses: [], script: { steady: true, faults: [] } }],
  ['a function with real programs', { system: join(import.meta.dirname, 'branch-test.mjs') }],
] satisfies [string, SpecInput][])(
  '%s repeats until the moment at which its run branches, and has other chance after it',
  async (_, input) => {
    const run = async (branch?: { at: Nanos; seed: number }) => {
      const spec = { ...input, seed: 1, ...(branch && { branch }) } as SpecInput & {
        system: string;
        seed: 1;
      };
      return (await runSpec(resolveSpec(spec, await registryWith(spec)))).history;
    };
    const whole = await run();
    const future = await run({ at: AT, seed: 1 });
    expect(until(AT, future)).toEqual(until(AT, whole));
    expect(until(AT, whole).length).toBeGreaterThan(0);
    expect(events(future)).not.toEqual(events(whole));
    expect(events(await run({ at: AT, seed: 1 }))).toEqual(events(future));
    expect(events(await run({ at: AT, seed: 2 }))).not.toEqual(events(future));
  },
);

function events(history: History): string[] {
  return Array.from({ length: history.length }, (_, i) => JSON.stringify(history.op(i)));
}

function until(time: Nanos, history: History): string[] {
  return events(history).filter((_, i) => history.time[i]! < time);
}
