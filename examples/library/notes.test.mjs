// Tests a library. Replace notes.mjs with your own library, imported from npm or from a file.
import { test } from 'momus/test';
import { add, read } from './notes.mjs';

test.each(10)('no note is lost with the power', async ({ host, always, random, sleep }) => {
  const laptop = host('laptop');
  await laptop.run(async () => {
    for (let note = 1; note <= 10; note++) {
      await add(note);
      await sleep(random(10_000));
    }
  });
  laptop.losePower();
  await laptop.restart();

  const notes = await laptop.run(read);
  // The latest notes may be lost, because they were never synced.
  always('the first note is there', notes.includes(1), notes);
});
