// @module-tag slow
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();

test.each([
  ['--nemesis kill:__proto__=1', '--nemesis: unknown parameter "__proto__"'],
  ['--nemesis kill:constructor=1', 'nemesis kill: unknown parameter "constructor"; choose from targets'],
  ['--nemesis toString', 'unknown nemesis "toString"; choose from'],
  ['--workload __proto__', 'unknown workload "__proto__"; choose from'],
  ['--workload register:valueOf=1', 'workload register: unknown parameter "valueOf"; choose from keys'],
  ['--bug constructor', 'unknown abd bug "constructor"; choose from'],
  ['--param __proto__=1', '--param: unknown parameter "__proto__"'],
  ['--workload register:keys=1e9', 'workload register: keys: 1000000000 is above the maximum of 10000'],
  ['--workload register:reads=1e300', 'is above the maximum of 1000000'],
  ['--nodes 1e9', '--nodes: expected a whole number of nodes from 1 to 1000'],
  ['--concurrency 1e7', '--concurrency: expected a whole number of clients from 1 to 10000'],
  ['--rate 1e12', '--rate: expected operations per second, from 0.000001 to 1000000'],
  ['--rate 1e-300', '--rate: expected operations per second, from 0.000001 to 1000000'],
  ['--runs 1e12', '--runs: "1e12" exceeds the maximum of 1000000'],
  ['--threads 1e9', '--threads: "1e9" exceeds the maximum of 1000'],
  ['--time-limit 1e30s', '--time-limit: "1e30s" is not a duration'],
  ['--time-limit 9999999h', '--time-limit: "9999999h" is too long; the maximum is 2501h'],
  ['--time-limit 2450h', '(time limit, recovery, settle and timeout) is too long; the maximum is 2400h'],
])('momus test abd %s is refused in one line', async (flags, said) => {
  const { code, err } = await momus('test', 'abd', ...flags.split(' '), '--store', temporary('none'));
  expect({ code, err }).toMatchObject({ code: 64, err: expect.stringContaining(said) });
  expect(err.split('\n')).toHaveLength(1);
});
