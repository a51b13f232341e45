import { expect, test } from 'vitest';
import { NodeAssertions } from '../../checkers/any-run/node-assertions.ts';
import { unreachedIn } from '../../checkers/blind-spot.ts';
import { LineReader } from '../../src/core/function-test/program-messages/line-reader.ts';
import { LogMatcher } from '../../src/core/ledger/log-matcher.ts';
import { resolveSpec, type SystemTest } from '../../src/core/spec/resolve.ts';
import { type LogAssertion, problemWithAssertions } from '../../src/core/world/log-assertion.ts';
import { registry } from '../../src/run/registry.ts';
import { mongodbDeployment } from '../../src/systems/servers/mongodb/deployment.ts';
import type { DeployOptions } from '../../src/systems/servers/toolkit.ts';
import { zookeeperDeployment } from '../../src/systems/servers/zookeeper/deployment.ts';

const APPLIED = { agree: 'applied', pattern: /(?<key>\d+)=(?<value>\w+)/g };
const LEADER = { agree: 'leader of term', pattern: /leads (?<key>\d+)/ };
const COMMIT = { increases: 'commit', pattern: /commit (?<value>\S+)/ };

/** Each step is a node with a chunk of its output, or a node alone for its restart. */
function judge(assertion: LogAssertion, ...steps: string[]) {
  const checker = new NodeAssertions();
  const matcher = new LogMatcher([assertion], checker);
  for (const [i, step] of steps.entries()) {
    if (step.length > 2) matcher.add(step.slice(0, 2), 'out', step.slice(3), (i + 1) * 1e9);
    else {
      matcher.end([step]);
      checker.noteStart(step);
    }
  }
  matcher.end();
  return checker
    .verdicts()
    .flatMap((verdict) => [
      ...verdict.anomalies.map(({ message }) => message),
      ...(verdict.valid === 'unknown' ? [verdict.reason] : unreachedIn(verdict).map(({ text }) => text)),
    ]);
}

const read = (line: string) => new LineReader('server', '1').read(line);

test('the first disagreement is reported, also across a restart and in long values', () => {
  expect(judge(APPLIED, 'n1 9=a\n10=b\n', 'n2 9=c\n10=d\n')).toEqual([
    'n1 and n2 disagree on "applied" 9: n1 reported a at 1 s, and n2 reported c at 2 s.',
  ]);
  const long = `n1 9=${'a'.repeat(99)}`;
  expect(judge(APPLIED, `${long}1\n`, 'n1', `${long}2\n`)[0]).toContain('n1 contradicts itself');
  expect(judge(APPLIED, `${long}\n`, 'n1', `${long}\n`)).toEqual([]);
});

test('split, coloured and truncated lines cause no false positive', () => {
  expect(judge(APPLIED, 'n1 9=a', 'n2 9=a', 'n1 b\r\n', 'n2', 'n2 9=\x1b[1mab\x1b[0m\n9=a')).toEqual([]);
});

test('without a value, only one node may claim a key', () => {
  expect(judge(LEADER, 'n1 leads 1\nleads 1\n', 'n2 leads 2\n')).toEqual([]);
  expect(judge(LEADER, 'n1 leads 1\n', 'n2 leads 1\n')[0]).toContain('both claimed "leader of term" 1');
});

test('a value increases per node, and across restarts only on request', () => {
  const steps = ['n1 commit 9\ncommit 10\ncommit 10\n', 'n2 commit 1\n', 'n1', 'n1 commit 2\n'];
  expect(judge(COMMIT, ...steps)).toEqual([]);
  expect(judge({ ...COMMIT, acrossRestarts: true }, ...steps)).toEqual([
    '"commit" decreased on n1, from 10 at 1 s to 2 at 4 s.',
  ]);
  expect(judge(COMMIT, 'n1 commit 9007199254740993\ncommit 0x20000000000000\n')[0]).toContain('decreased');
  expect(judge(COMMIT, 'n1 commit none\n')[0]).toContain('"none", which is not a number');
});

test('a forbidden line counts even without its newline', () => {
  const panic = { forbid: 'panic', pattern: /panic/ };
  expect(judge(panic, 'n1 fine\n')).toEqual([]);
  expect(judge(panic, 'n1 http: panic serving')[0]).toContain('n1 logged a forbidden line');
});

test('an assertion that could not have failed is a blind spot, unless it is optional', () => {
  expect(judge(APPLIED)).toEqual(['the assertion "applied" never matched']);
  expect(judge(APPLIED, 'n1 1=a\n', 'n2 2=b\n')[0]).toContain('never compared two values');
  expect(judge(LEADER, 'n1 leads 1\nleads 2\n')[0]).toContain('never compared two values');
  expect(judge({ ...APPLIED, optional: true })).toEqual([]);
});

test('JSON values keep all their digits, and ignore the order of fields', () => {
  expect(read('{"agree":"a","key":0,"value":18446744073709551615}')).toMatchObject({
    key: '0',
    value: '18446744073709551615',
  });
  expect(read('{"agree":"a","value":{"y":1,"x":null}}')).toMatchObject({ value: '{"x":null,"y":1}' });
  expect(read('{"agree":{"terms":true}}')).toMatchObject({ f: 'event' });
});

test.each([
  ['{"agree":"a","key":1}', 'no value'],
  ['{"agree":"a","vaule":1}', 'vaule'],
  ['{"increases":"a","value":[]}', 'expected a number'],
  ['{"increase":"a","value":1}', 'did you mean'],
])('the line %s is rejected', (line, why) => {
  expect(read(line)).toMatchObject({ f: 'line/unread', value: { why: expect.stringContaining(why) } });
});

test.each([
  [/leader/, 'exactly one of'],
  [{ agrees: 'a' }, 'did you mean'],
  [{ agree: 'a', pattern: 'x' }, 'regular expression'],
  [{ agree: 'a', pattern: /(\d+)/ }, 'needs a group'],
  [{ agree: 'a', pattern: /(?<key>.)(?<val>.)/ }, 'the group "val"'],
  [{ increases: 'a', pattern: /(?<key>.)/ }, '(?<value>'],
])('the declaration %o is rejected', (assertion, why) => {
  expect(problemWithAssertions([APPLIED, LEADER, COMMIT, assertion])).toContain(why);
});

test.each([
  [
    'mongodb',
    mongodbDeployment,
    '"ctx":"ReplCoord-1","msg":"Election succeeded, assuming primary role","attr":{"term":16}}',
    '"leader of term" 16,',
    { topology: 'sharded' },
  ],
  [
    'zookeeper',
    zookeeperDeployment,
    'Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x1000000000',
    '"leader of epoch" 0x10,',
    { 'force-sync': false },
  ],
])('%s asserts one leader per term where it guarantees that', (system, deploy, line, claim, exception) => {
  const assertionsWith = (systemParameters: Record<string, string | boolean>) => {
    const test = resolveSpec({ system, systemParameters, seed: 1 }, registry) as SystemTest;
    return deploy({ workload: test.spec.workload, parameters: test.systemParameters } as DeployOptions)
      .assertions!;
  };
  expect(judge(assertionsWith({})[0]!, `n1 ${line}\n`, `n2 ${line}\n`)[0]).toContain(claim);
  expect(assertionsWith(exception)).toEqual([]);
});
