// A function test for 0.6.0. It fails, because nothing syncs the file.
import { test } from 'momus/test';

const PARAMETERS = { parameters: { lines: 5 } };

test('no line is lost with the power', PARAMETERS, async ({ host, always, faults, parameters, sleep }) => {
  const box = host('box');
  await faults({ for: '2 s', pause: ['box'] });
  const written = await box.run(async (lines) => {
    const { appendFile } = await import('node:fs/promises');
    for (let line = 0; line < lines; line++) await appendFile('lines', `${line}\n`);
    return lines;
  }, parameters.lines);
  await sleep('1 s');
  box.losePower();
  await box.restart();
  const read = await box.run(async () => {
    const { readFile } = await import('node:fs/promises');
    return (await readFile('lines', 'utf8').catch(() => '')).split('\n').length - 1;
  });
  always('every line is there', read === written, { read, written });
});
