import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { linearizable } from '../../../checkers/linearizable/linearizable.ts';
import { readHistory } from '../../../histories/read.ts';
import { foreignFiles } from '../../histories/foreign-files.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { check } from '../story.ts';

const path = temporaryFolder();

test.each([1, 2, 3, 4, 5])(
  'histories in the formats of Jepsen, Knossos and Porcupine get their known verdicts: seed %i',
  async (seed) => {
    for (const { name, text, format, model, initial, valid } of foreignFiles(seed)) {
      writeFileSync(path(name), text);
      const { history } = await readHistory(path(name), { format });
      expect(check(linearizable({ model, initial }), history).valid, name).toBe(valid);
    }
  },
);
