// @module-tag slow
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import {
  type Checkout,
  checkoutIn,
  compileProbe,
  DIFFERENCES,
  type Difference,
  POSSIBLE,
} from './checkout.ts';

/** The arguments of `momus test` by the ID of the run, which fails. The function test runs five kinds of programs. */
const RUNS: Readonly<Record<string, (directory: string) => readonly string[]>> = {
  'programs.test-programs-1': (directory) => [join(directory, 'programs.test.mjs')],
};
const FUNCTION_TEST = Object.keys(RUNS)[0]!;

const canRun =
  (await whyNoVirtualTime()) === undefined && existsSync('/usr/bin/python3') && existsSync('/usr/bin/cc');

describe.runIf(canRun)('a failure that CI has found', () => {
  let base: string;
  let ci: Checkout;
  let clones = 0;

  function cloneWith(...differences: readonly Difference[]): Checkout {
    const clone = checkoutIn(
      join(base, String(++clones).padStart(2, '0')),
      [join(base, 'probe')],
      differences,
    );
    if (clones > 1) clone.unpack(ci);
    return clone;
  }

  beforeAll(async () => {
    base = mkdtempSync(join(tmpdir(), 'portable-'));
    chmodSync(base, 0o755);
    compileProbe(join(base, 'probe'));
    ci = cloneWith();
    for (const argumentsIn of Object.values(RUNS)) {
      const { code, text } = await ci.momus(
        'test',
        ...argumentsIn(ci.directory),
        '--seed',
        '1',
        '--no-report',
      );
      expect(code, text).toBe(1);
    }
  }, 200_000);

  afterAll(() => rmSync(base, { recursive: true, force: true }));

  async function expectSame(clone: Checkout, id: string): Promise<void> {
    const { code, text } = await clone.momus('replay', id, '--runs', '0');
    expect(text).toContain('✓ the same run');
    expect(code).toBe(1);
  }

  test('has what each kind of program saw in its history, and no path of the machine', () => {
    const stored = (id: string, file: string) =>
      readFileSync(join(ci.directory, '.momus/runs', id, file), 'utf8');
    for (const id of Object.keys(RUNS)) {
      expect(stored(id, 'history.jsonl')).toMatch(/stack 0x\w+, user 1000, program \S*probe/);
      expect(stored(id, 'history.jsonl') + stored(id, 'spec.yaml')).not.toContain(base);
    }
    expect(stored(FUNCTION_TEST, 'history.jsonl')).toContain("open '/_/_/_/project/missing.txt'");
  });

  test.for(Object.keys(RUNS))(`%s replays with another ${DIFFERENCES.join(', ')}`, async (id, { skip }) => {
    await expectSame(cloneWith(...POSSIBLE), id);
    skip(
      POSSIBLE.length < DIFFERENCES.length,
      'another user needs root, and a Node.js that other users may run',
    );
  });
});
