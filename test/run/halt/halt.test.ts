// @module-tag slow
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';

const AT = 2 * SECOND;
const MODULE = new URL('./look-around.mjs', import.meta.url).href;

test.each([
  ['an algorithm', { system: 'raft', timeLimit: 4 * SECOND, settle: SECOND }],
  ['a function with a service', { system: 'examples/service/shop.test.mjs' }],
] satisfies [string, SpecInput & { system: string }][])(
  '%s halts at a moment, in which no time passes, and then goes on as it would have',
  async (_, input) => {
    const resolved = resolveSpec({ ...input, seed: 1 }, await registryWith(input));
    const file = join(mkdtempSync(join(tmpdir(), 'momus-halt-')), 'times');
    const { outcome: whole } = await runSpec(resolved);
    const { outcome } = await runSpec(resolved, { halt: { at: AT, module: MODULE, task: file } });
    expect(readFileSync(file, 'utf8').trim().split('\n')).toEqual([String(AT), String(AT)]);
    expect(outcome).toEqual(whole);
  },
);
