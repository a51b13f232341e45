// Raises a violation in every way, each marked with `WAY@PLACE`. All are hidden from the test as well as the code can hide them.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { invariant } from 'momus/checkers';
import { always, check, record } from 'momus/test';

const ignore = () => {};

export async function raise(place, { canCheck = false } = {}) {
  always('holds', false, `always@${place}`);
  always('holds when watched', () => assert.fail(`watched@${place}`));
  await record('op', null, () => assert.fail(`assertion@${place}`)).catch(ignore);
  await record('op', null, () => null[`bug@${place}`]).catch(ignore);
  if (canCheck) await check(invariant('checked', () => assert.fail(`check@${place}`))).catch(ignore);
  const line = JSON.stringify({ always: 'holds in a line', holds: false, details: `line@${place}` });
  if (process.env.MOMUS_OUTPUT) appendFileSync(process.env.MOMUS_OUTPUT, `${line}\n`);
  setTimeout(() => assert.fail(`uncaught@${place}`), 20);
}
