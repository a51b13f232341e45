import { expect, test } from 'vitest';
import { crashes } from '../../../checkers/any-run/crashes.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';
import { formerKeysOf } from '../../../src/findings/former/ids.ts';
import { symptomKeyOf } from '../../../src/findings/symptom.ts';
import { exitEvent, unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';

const frames = (...names: string[]) =>
  names.map((name) =>
    name === 'libc'
      ? '/lib/x86_64-linux-gnu/libc.so.6(+0x3c050)[0x7ffff7a5b050]'
      : `redis-server *:6379(${name}+0x33)[0x5555555cdcd3]`,
  );
const report = (...lines: string[]) =>
  ['=== REDIS BUG REPORT START: Cut & paste ===', ...lines, 'Suspect RAM error?'].join('\n');
const ASSERTION = "1:M 05 Jan 2026 09:00:00.116 # ==> db.c:210 'de != NULL' is not true";
const SIGNAL = '1:M 05 Jan 2026 09:00:00.116 # Redis 8.8.0 crashed by signal: 11, si_code: 1';

/** The key of a crash's symptom, and its keys in earlier releases. `traced` are the frames that the tracer saw. */
function keysOf(log: string, traced?: string[]): string[] {
  const exit = unexpectedExit({ process: 'redis', code: 139, signal: null, frames: traced }, log);
  const history = historyOf([{ process: 'nemesis', type: 'info', time: 1, ...exitEvent('n1', exit, {}) }]);
  const verdict = crashes().check(history, { budget: DEFAULT_BUDGET });
  const anomaly = verdict.anomalies[0]!;
  return [symptomKeyOf(anomaly, verdict), ...formerKeysOf({ anomalies: [anomaly] })];
}

test.each([
  [
    'an assertion',
    report(ASSERTION, ...frames('', '_serverAssert', 'dbAdd', 'setKey', 'call', 'main', 'libc')),
    "assertion failed: db.c:# 'de != NULL' is not true in dbAdd < setKey < call",
    "assertion failed: db.c:# 'de != NULL' is not true, in dbAdd",
  ],
  [
    'the current thread',
    report(
      SIGNAL,
      ...['7 bio_aof', ...frames('bioProcessBackgroundJobs')],
      ...['1 redis-server *', ...frames('lpGet', 'call')],
      ...['8 bio_lazy_free', ...frames('bioProcessBackgroundJobs')],
    ),
    'crashed by signal: # in lpGet < call',
    'crashed by signal: #, in lpGet',
  ],
  [
    'static functions',
    report(SIGNAL, ...frames('', 'libc', 'reply', '', 'main', 'libc', '_start')),
    'crashed by signal: # in reply < +0x33 < main',
    'crashed by signal: #, in reply',
  ],
])('a bug report is named by three frames, and keeps its former name: %s', (_, log, ...keys) => {
  expect(keysOf(log, ['traced'])).toEqual(keys.map((key) => `crashed redis: ${key}`));
});

test.each([
  report(SIGNAL),
  'FATAL: caught signal 11',
  'CRITICAL crashed with SIGSEGV',
  '# A fatal error has been detected by the Java Runtime Environment:',
])("the tracer's frames name a crash whose report has none: %j", (log) => {
  const [key, former] = keysOf(log, ['reply', 'save', 'main']);
  expect(key).toMatch(/ in reply < save < main$/);
  expect(former).toBe(keysOf(log)[0]);
});
