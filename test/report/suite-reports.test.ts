import { expect, test } from 'vitest';
import { printable, printableLines } from '../../histories/text/printable.ts';
import { grouped } from '../../src/core/text/counts.ts';
import { annotations, stepSummary } from '../../src/report/formats/github.ts';
import { junit } from '../../src/report/formats/junit.ts';
import { sarif } from '../../src/report/formats/sarif.ts';
import type { Suite } from '../../src/report/formats/suite-case.ts';
import { linksIn, renderedMarkdown, textOf } from './markdown.ts';
import { parseXml } from './xml.ts';

const WHY = 'read("x") = 1 & <never> 100% of\nthe time: a, b \u0007 | ``` end';

const suite: Suite = {
  name: 'regressions',
  cases: [
    { file: 'regressions/a.yaml', state: 'passed', found: 'valid', kind: '', explanation: '', seconds: 0.25 },
    {
      file: 'regressions/b c.yaml',
      state: 'failed',
      found: 'stale-read, lost',
      kind: 'stale-read',
      explanation: WHY,
      seconds: 1.5,
    },
    {
      file: 'regressions/d.yaml',
      state: 'unknown',
      found: 'unknown: linearizable',
      kind: 'unknown',
      explanation: 'no steps left',
      seconds: 2,
    },
    {
      file: 'regressions/e.yaml',
      state: 'refused',
      found: 'broken spec file',
      kind: 'broken-spec',
      explanation: 'regressions/e.yaml:3:11: no',
      seconds: 0,
      line: 3,
      column: 11,
    },
    { file: 'regressions/f.yaml', state: 'stopped', found: 'stopped', kind: '', explanation: '', seconds: 0 },
  ],
};

test('JUnit XML has each case with what was found, whatever characters that has', () => {
  const all = parseXml(junit(suite));
  expect(all.name).toBe('testsuites');
  const [one] = all.children;
  expect(one!.attributes).toEqual({
    name: 'regressions',
    tests: '5',
    failures: '1',
    errors: '2',
    skipped: '1',
    time: '3.750',
  });
  const [passed, failed, unknown, refused, stopped] = one!.children;
  expect(passed).toMatchObject({ attributes: { name: 'regressions/a.yaml', time: '0.250' }, children: [] });
  const [failure] = failed!.children;
  expect(failure).toMatchObject({
    name: 'failure',
    attributes: { message: 'stale-read, lost', type: 'stale-read' },
  });
  expect(failure!.text).toBe(WHY.replace('\u0007', '\\u0007'));
  expect([unknown, refused, stopped].map((element) => element!.children[0]!.name)).toEqual([
    'error',
    'error',
    'skipped',
  ]);
});

test('SARIF names a rule, a place and a fingerprint for each thing that went wrong', () => {
  const log = JSON.parse(sarif(suite, '1.2.3'));
  expect(log.version).toBe('2.1.0');
  const [{ tool, results, invocations }] = log.runs;
  expect(tool.driver).toMatchObject({ name: 'Momus', semanticVersion: '1.2.3' });
  // One test was stopped.
  expect(invocations).toEqual([{ executionSuccessful: false }]);
  expect(results.map(({ level }: { level: string }) => level)).toEqual(['error', 'warning', 'error']);
  for (const { ruleId, ruleIndex } of results) expect(tool.driver.rules[ruleIndex].id).toBe(ruleId);
  expect(results[0].message.text).toBe(WHY.replace('\u0007', '\\u0007'));
  // With a region, GitHub's upload action would warn that the fingerprint is not the hash of its line.
  expect(results[0].locations[0].physicalLocation).toEqual({
    artifactLocation: { uri: 'regressions/b%20c.yaml' },
  });
  expect(results[2].locations[0].physicalLocation.region).toEqual({ startLine: 3, startColumn: 11 });
});

test('SARIF explains each rule, and links the related lines from the message', () => {
  const source = [
    { file: 'a.mjs', line: 3 },
    { file: 'app/[id].mjs', line: 8 },
  ];
  const cases = [{ ...suite.cases[1]!, source }, ...suite.cases.slice(2)];
  const [{ tool, results }] = JSON.parse(sarif({ name: '', cases }, '1.2.3')).runs;
  expect(tool.driver.rules).toMatchObject([
    { id: 'stale-read', help: { text: expect.stringMatching(/^A read returned a value that had been/) } },
    { id: 'unknown', help: { text: expect.stringMatching(/^The test has no verdict/) } },
    { id: 'broken-spec', fullDescription: { text: 'The file is not a valid spec.' } },
  ]);
  expect(results[0].relatedLocations).toMatchObject([
    { id: 1, physicalLocation: { region: { startLine: 8 } } },
  ]);
  expect(results[0].message.text).toContain(String.raw`Related lines: [app/\[id\].mjs:8](1)`);
});

test('an annotation for GitHub is one line, and reads back as what was found', () => {
  const lines = annotations(suite);
  expect(lines).toHaveLength(3);
  const [, level, properties, message] = /^::(\w+) (.*?)::(.*)$/.exec(lines[0]!)!;
  expect(level).toBe('error');
  const read = (text: string) => decodeURIComponent(text);
  const pairs = properties!.split(',').map((pair) => pair.split('=').map(read));
  expect(Object.fromEntries(pairs)).toEqual({
    file: 'regressions/b c.yaml',
    line: '1',
    title: 'stale-read, lost',
  });
  expect(read(message!)).toBe(WHY);
  expect(lines[1]).toMatch(/^::warning /);
  expect(lines[2]).toMatch(/line=3,col=11,/);
});

/** Names that mean something in a terminal, in Markdown, HTML, XML, SARIF or a link. */
const NAMES = [
  'r/![a](http://b.example/c.png).yaml',
  'r/[a](http://b.example) https://c.example www.d.example e@f.example @g #1 :tada:.yaml',
  'r/\u001b[31mred\u001b[39m\u0000\ufffe\ud800\u202e.yaml',
  'r/</code></td><script>a</script>&amp;`|\\|*_~~.yaml',
  'r/\n\n# a\n---\n```\n.yaml',
  'r/{0} \\[a](1) ]]>.yaml',
  'r/日本 e\u0301 👩‍👧.yaml',
];

const troubled = (names: readonly string[], explanation = ''): Suite => ({
  name: names[0]!,
  cases: names.map((file) => ({ file, state: 'failed', found: file, kind: file, explanation, seconds: 0 })),
});

test('names are text in the summary of a workflow: they make no link, no picture, no element', () => {
  for (const name of NAMES) {
    const page = renderedMarkdown(stepSummary(troubled([name], `${name}\n\n${name}`)));
    expect(linksIn(page), name).toEqual([]);
    const shown = printable(name);
    const codes = [...page.matchAll(/<code>(.*?)<\/code>/gs)].map(([, code]) => textOf(code!));
    expect(codes).toEqual([shown, shown, shown, shown]);
    expect(textOf(/<pre>.*?<\/pre>/s.exec(page)![0])).toBe(
      `${printableLines(name)}\n\n${printableLines(name)}`,
    );
  }
});

test('names are text in JUnit XML and in SARIF', () => {
  const { cases } = troubled(NAMES, `${NAMES.join('\n')}`);
  const [all] = parseXml(junit({ name: NAMES[2]!, cases })).children;
  expect(all!.children.map(({ attributes }) => attributes.name)).toEqual(NAMES.map(printableLines));
  const { results, tool } = JSON.parse(sarif({ name: '', cases }, '1.2.3')).runs[0];
  expect(tool.driver.rules.map(({ id }: { id: string }) => id)).toEqual(NAMES.map(printable));
  for (const [i, { locations, message }] of results.entries()) {
    const [{ physicalLocation }] = locations;
    expect(decodeURIComponent(physicalLocation.artifactLocation.uri)).toBe(
      NAMES[i]!.replaceAll('\\', '/').replace('\ud800', '\ufffd'),
    );
    // What viewers of SARIF take for a link.
    expect(message.text).not.toMatch(/(?<=(?<!\\)(\\\\)*)\[([^\\\][]|\\\\|\\\]|\\\[)*\]\(/);
  }
});

test('SARIF doubles braces, which would otherwise be placeholders', () => {
  const { results, tool } = JSON.parse(sarif(troubled(['{0}'], 'read {"a": {0}}'), '1.2.3')).runs[0];
  expect(results[0].message.text).toContain('read {{"a": {{0}}}}');
  expect(tool.driver.rules[0]).toMatchObject({ id: '{0}', shortDescription: { text: '{{0}}' } });
});

test('the summary of a workflow is cut below what GitHub takes, and says so', () => {
  const many = Array.from({ length: 9_000 }, (_, i) => `regressions/${'é'.repeat(90)}-${i}.yaml`);
  const summary = stepSummary(troubled(many, 'why\n'.repeat(9_000)));
  expect(Buffer.byteLength(summary)).toBeLessThanOrEqual(1 << 20);
  const rows = summary.match(/<tr><td>/g)!.length;
  expect(summary).toContain(
    `Left out, since GitHub limits a summary to 1 MiB: ${grouped(9_000 - rows)} specs`,
  );
  expect(stepSummary(suite, 100), 'no room at all').toBe('');
});

test('GitHub shows ten annotations of a level, so the last one counts the others', () => {
  const lines = annotations(
    troubled(
      Array.from({ length: 30 }, (_, i) => `${i}.yaml`),
      'why\n'.repeat(9_000),
    ),
  );
  expect(lines).toHaveLength(10);
  for (const line of lines)
    expect(decodeURIComponent(line.split('::')[2]!).length).toBeLessThanOrEqual(4_096);
  expect(lines[8]).not.toContain('more: GitHub shows');
  expect(lines[9]).toContain('and 20 specs more: GitHub shows 10 per step');
});
