// @module-tag slow
// @module-tag nightly
// @module-tag serial
// Runs a sample of the test suites of CPython and Go natively and traced. `npm run bench -- suites` runs all of them.
import { expect, test } from 'vitest';
import { compare } from '../../../bench/suites/compare.ts';
import { reasonFor } from '../../../bench/suites/differences.ts';
import { SUITES } from '../../../bench/suites/suites.ts';
import { GO, PID_NAMESPACES, PYTHON_TESTS, SUPERUSER, TRACING } from '../../suite/requirements.ts';

const HOUR = 3_600_000;
const SAMPLE = [
  'test_os',
  'test_posix',
  'test_signal',
  'test_epoll',
  'test_fcntl',
  'test_mmap',
  'os',
  'syscall',
];

const canRun = [SUPERUSER, TRACING, PID_NAMESPACES, GO, PYTHON_TESTS].every((needed) => needed.isMet());

test.runIf(canRun).each(SAMPLE)(
  '%s differs from Linux only for stated reasons',
  { timeout: HOUR },
  async (part) => {
    const suite = SUITES.find(({ parts }) => parts.includes(part))!;
    const { differences } = await compare(suite, part);
    expect(differences.filter(({ test: name }) => reasonFor(suite.name, name) === undefined)).toEqual([]);
  },
);
