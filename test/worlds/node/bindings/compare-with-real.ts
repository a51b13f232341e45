import { execFileSync } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import type { HostRan } from '../host.ts';

/** Tests that a program has seen the same in the simulation as it sees on this machine. It prints that as JSON, by situation. */
export function compareWithReal(what: string, program: string, ran: HostRan): void {
  const natively = () => JSON.parse(execFileSync(process.execPath, [program], { encoding: 'utf8' }));
  let real = natively();
  const simulated = ran.code === 0 ? JSON.parse(ran.stdout) : {};

  test(`the program that looks at ${what} comes to its end in the simulation`, () => {
    expect(ran).toMatchObject({ code: 0, stderr: '' });
    expect(Object.keys(simulated)).toEqual(Object.keys(real));
  });

  test.each(Object.keys(real))(`${what} behave as real ones: %s`, (situation) => {
    // The real Node has races: the simulator must do what it does in one of its runs.
    for (let tries = 0; tries < 3 && !isDeepStrictEqual(simulated[situation], real[situation]); tries++)
      real = natively();
    expect(simulated[situation]).toEqual(real[situation]);
  });
}
