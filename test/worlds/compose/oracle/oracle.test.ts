// @module-tag slow
// @module-tag randomized
import { describe, expect, test } from 'vitest';
import { seeds } from '../../../effort.ts';
import { COMPOSE_ORACLE } from '../../../suite/requirements.ts';
import { type Files, readWithBoth } from './compare.ts';
import { generatedProject } from './generate.ts';
import { PROBES } from './probes.ts';

async function expectSame(files: Files): Promise<unknown> {
  const { momus, oracle, messages } = await readWithBoth(files);
  expect(momus, messages).toEqual(oracle);
  return oracle;
}

describe.runIf(COMPOSE_ORACLE.isMet())('Momus and `docker compose config` agree', () => {
  test.each(Object.entries(PROBES))('on %s', async (_, files) => {
    await expectSame(typeof files === 'string' ? { 'compose.yaml': files } : files);
  });

  test.each(seeds(12))('on generated project %i', async (seed) => {
    expect(await expectSame(generatedProject(seed))).not.toBe('rejected');
  });
});
