import { describe, expect, test } from 'vitest';
import { COMPOSE_ORACLE } from '../../../skips/requirements.ts';
import { type Files, readWithBoth } from './compare.ts';
import { generatedProject } from './generate.ts';
import { PROBES } from './probes.ts';

const GENERATED = Number(process.env.MOMUS_COMPOSE_FILES ?? 25);

async function expectSame(files: Files): Promise<unknown> {
  const { momus, oracle, messages } = await readWithBoth(files);
  expect(momus, messages).toEqual(oracle);
  return oracle;
}

describe.runIf(COMPOSE_ORACLE.isMet())('Momus and `docker compose config` agree', () => {
  test.each(Object.entries(PROBES))('on %s', async (_, files) => {
    await expectSame(typeof files === 'string' ? { 'compose.yaml': files } : files);
  });

  test.each(Array.from({ length: GENERATED }, (_, i) => i + 1))('on generated project %i', async (seed) => {
    expect(await expectSame(generatedProject(seed))).not.toBe('rejected');
  });
});
