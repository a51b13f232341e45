// @module-tag slow
// @module-tag nightly
// Compares the tracer's patches with objdump in all installed programs. MOMUS_ENVIRONMENTS=DIRECTORY keeps the downloads between runs.
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { conda } from '../../../../bench/known-bugs/rows.ts';
import { install } from '../../../../bench/known-bugs/versions.ts';
import { readElf } from '../../../../src/worlds/traced/disk/elf.ts';
import { MICROMAMBA } from '../../../suite/requirements.ts';
import { compareWithObjdump } from './oracle.ts';

const HOUR = 3_600_000;

const temporary = mkdtempSync(join(tmpdir(), 'momus-test-'));
afterAll(() => rmSync(temporary, { recursive: true }));

function* filesBelow(directory: string): Generator<string> {
  for (const entry of existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : []) {
    if (entry.isDirectory()) yield* filesBelow(join(directory, entry.name));
    else if (entry.isFile()) yield join(directory, entry.name);
  }
}

function expectOnlyInstructions(directories: readonly string[]): void {
  const results = directories
    .flatMap((directory) => [...filesBelow(directory)])
    .flatMap((path) => {
      const foreign = readElf(path)?.foreign;
      return foreign === null || foreign === 'arm64' ? compareWithObjdump(path, foreign ?? undefined) : [];
    });
  const [patched, wrong, skipped] = (['patched', 'wrong', 'skipped'] as const).map((kind) =>
    results.flatMap((result) => result[kind]),
  ) as [string[], string[], string[]];
  const lookalikes = results.reduce((sum, result) => sum + result.lookalikes, 0);
  console.log(
    `${directories.join(' ')}: ${results.length} files, ${patched.length} patches, ${lookalikes} lookalikes, ${skipped.length} skipped`,
    skipped,
  );
  expect(wrong).toEqual([]);
  expect(patched.length).toBeGreaterThan(0);
}

test('no patch in the system directories is inside an instruction or in data', { timeout: HOUR }, () => {
  const directories = ['sbin', 'libexec', 'aarch64-linux-gnu'];
  expectOnlyInstructions(directories.map((name) => `/usr/${name}`));
});

test.runIf(MICROMAMBA.isMet())(
  "no patch in conda-forge's PostgreSQL is inside an instruction or in data",
  { timeout: HOUR },
  () => {
    expectOnlyInstructions([install(conda('postgresql', '18'), process.env.MOMUS_ENVIRONMENTS ?? temporary)]);
  },
);
