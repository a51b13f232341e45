import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { linearizable } from '../../../checkers/linearizable/linearizable.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import type { OpEvent } from '../../../histories/op.ts';
import { KINDS } from '../../../src/core/faults/kinds.ts';
import { joiningOutput } from '../../../src/core/world/joined-output.ts';
import { readableLine } from '../../../src/report/browser/run/log-label.ts';
import { filterRows, mergeRows, nodeRows, violationRows } from '../../../src/report/browser/run/log-rows.ts';
import { completionLabel, invocationLabel } from '../../../src/report/browser/run/operation-labels.ts';
import { Run, spanOf } from '../../../src/report/browser/run/run.ts';
import { shortNames } from '../../../src/report/browser/run/short-names.ts';
import { read } from '../../../src/report/browser/run/unpack.ts';
import { document } from '../../../src/report/html/document.ts';
import { html } from '../../../src/report/html/html.ts';
import { type PageData, PageMaker } from '../../../src/report/html/page.ts';

/** Two writes, and a read that missed the second. */
const STALE: readonly OpEvent[] = [
  { time: 10, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1, node: 'n1' },
  { time: 20, process: 0, type: 'ok', f: 'write', key: 'x', value: 1, node: 'n1' },
  { time: 30, process: 0, type: 'invoke', f: 'write', key: 'x', value: 2, node: 'n1' },
  { time: 40, process: 0, type: 'ok', f: 'write', key: 'x', value: 2, node: 'n1' },
  { time: 50, process: 1, type: 'invoke', f: 'read', key: 'x', value: null, node: 'n2' },
  { time: 65, process: 1, type: 'ok', f: 'read', key: 'x', value: 1, node: 'n2' },
].map((event) => ({ ...event, time: event.time * 1e6 }) as OpEvent);

function shown(events: readonly OpEvent[], rest: Partial<PageData> = {}): PageData {
  const builder = new HistoryBuilder();
  for (const event of events) builder.append(event);
  const history = builder.build();
  const verdicts = rest.verdicts ?? [
    linearizable({ model: 'register' }).check(history, { budget: { steps: 1e6, bytes: 1e9 } }),
  ];
  const valid = verdicts[0]!.valid;
  return { title: 'a register', facts: [], commands: [], valid, verdicts, history, atHome: false, ...rest };
}

/** What the browser makes of a page. */
function runOf(packed: Buffer): Run {
  return new Run(read(new Uint8Array(gunzipSync(packed))));
}

test('a violation comes to the page with its operations marked in the words', () => {
  const run = runOf(new PageMaker(['n1', 'n2']).pack(shown(STALE)));
  const [finding] = run.header.findings;
  expect(finding).toMatchObject({ kind: 'stale-read', keys: ['x'], ops: [0, 1, 2] });
  const mentions = finding!.told.filter((part) => typeof part !== 'string');
  expect(new Set(mentions.map(({ op }) => op))).toEqual(new Set([0, 1, 2]));
  expect(finding!.told.join('')).not.toMatch(/client \d|\d+ ms/);
  expect([invocationLabel(run, 1), completionLabel(run, 1)]).toEqual(['write x 2', 'ok']);
  expect([invocationLabel(run, 2), completionLabel(run, 2)]).toEqual(['read x', '1']);
  expect([run.clientOf(2), run.nodeOf(2), run.end(2) - run.op.start[2]!]).toEqual(['process 1', 'n2', 15e6]);
});

test('the page has the timeline of a cluster, and the checked guarantees', () => {
  const data = shown(STALE);
  const cluster = { nodes: 2, leaders: [{ node: 'n1', begin: 0 }] };
  const verdicts = data.verdicts.map((verdict) => ({ ...verdict, cluster, guarantees: { causal: true } }));
  const { header } = runOf(new PageMaker(['n1', 'n2']).pack({ ...data, verdicts }));
  const texts = header.findings[0]!.timeline!.entries.map(({ text }) => text);
  expect([texts[0], texts.at(-1)]).toEqual(['n1 leads', 'read x at n2: 1']);
  expect(header.remarks).toContain('guarantees checked: causal');
});

test('a power loss comes to the page with the files that it has damaged', () => {
  const fault = { time: 45e6, process: 'nemesis', f: 'disk/lose-unsynced' } as const;
  const events: OpEvent[] = [
    ...STALE.slice(0, 4),
    { ...fault, type: 'invoke', value: { node: 'n1', fate: 'lost' } },
    { ...fault, type: 'info', value: { lost: [{ file: '/data/node-id', ranges: [[0, 36]] }] } },
    ...STALE.slice(4),
  ];
  const { faults } = runOf(new PageMaker(['n1', 'n2']).pack(shown(events))).header;
  expect(faults).toMatchObject([{ text: 'n1 fate lost', damaged: 'node-id (bytes 0-35)' }]);
});

test('the trace of a simulation comes to the page: messages, memory, words, crashes', () => {
  const maker = new PageMaker(['n1', 'n2']);
  const trace = maker.trace.onHappening;
  trace({ time: 0, what: 'started', node: 'n1' });
  trace({ time: 11e6, what: 'sent', message: 1, from: 0, to: 'n1', arrives: 12e6, content: { f: 'write' } });
  trace({ time: 12e6, what: 'received', message: 1, from: 0, to: 'n1', content: { f: 'write' } });
  trace({ time: 12e6, what: 'state', node: 'n1', changed: { role: 'leader', term: 3 } });
  trace({
    time: 13e6,
    what: 'sent',
    message: 2,
    from: 'n1',
    to: 'n2',
    arrives: null,
    content: { type: 'append' },
  });
  trace({ time: 14e6, what: 'console', node: 'n1', level: 'log', text: 'served 1' });
  trace({ time: 45e6, what: 'crashed', node: 'n1', error: 'Error: no', at: 'a.ts:3', stack: ['f (a.ts:3)'] });
  const run = runOf(maker.pack(shown(STALE)));
  expect([...run.message.from].map((end) => run.endpoint(end))).toEqual(['process 0', 'n1']);
  expect([...run.message.took]).toEqual([1e6 + 1, 0]);
  expect(run.header.messageKinds).toEqual(['write', 'append']);
  expect(run.memory.at(0, run.header.fields.indexOf('term'), 99)).toMatchObject({ text: '3', time: 12e6 });
  expect(run.reigns).toEqual([{ node: 0, name: 'leader, term 3', begin: 12e6, end: 45e6 }]);
  expect(run.header.downs).toEqual([{ node: 0, begin: 45e6, end: 65e6, why: 'crashed' }]);
  expect(run.text(run.log.text[2]!)).toBe('Error: no at a.ts:3\nf (a.ts:3)');
});

/** Two nodes that delivered two messages in different orders, as they say at the end. */
const LOGS: readonly OpEvent[] = ['n1', 'n2'].flatMap((node, process) => {
  const value = [1, 2].map((message) => ['deliver', message]);
  if (process === 1) value.reverse();
  return [
    { time: 9e9, process, type: 'invoke', f: 'log', value: null, node },
    { time: 9.1e9, process, type: 'ok', f: 'log', value, node },
  ] satisfies OpEvent[];
});

test('what nodes wrote down is shown when it happened, unless a crash has taken some of it since', () => {
  const maker = new PageMaker(['n1', 'n2']);
  const trace = maker.trace.onHappening;
  const grow = (time: number, node: string, size: number) =>
    trace({ time, what: 'state', node, changed: { events: `${size} entries` }, sizes: { events: size } });
  trace({ time: 0, what: 'started', node: 'n1' });
  for (const size of [0, 1, 2]) for (const node of ['n1', 'n2']) grow(size * 1e9, node, size);
  trace({ time: 3e9, what: 'started', node: 'n2' });
  grow(3e9, 'n2', 1);
  grow(4e9, 'n2', 2);
  const message = "n1 delivered 1 before 2, but n2 delivered 2 before 1: see n1's log and n2's log.";
  const entries = [1, 3].flatMap((event) => [0, 1].map((place) => ({ event, place })));
  const anomaly = { kind: 'total-order', message, ops: [1, 3], entries };
  const verdict = {
    checker: 'broadcast',
    valid: false,
    anomalies: [anomaly],
    counts: {},
    vacuous: [],
  } as const;
  const run = runOf(maker.pack(shown(LOGS, { valid: false, verdicts: [verdict] })));
  const [finding] = run.header.findings;
  expect(finding!.logged.map(({ node, text, time }) => [node, text, time])).toEqual([
    [0, 'deliver 1', 1e9],
    [0, 'deliver 2', 2e9],
    [1, 'deliver 2', null],
    [1, 'deliver 1', 4e9],
  ]);
  expect(spanOf(run, finding!)).toEqual({ begin: 1e9, end: 4e9 });
});

test('nothing that a history holds is markup in the page', () => {
  const evil = '</script><script>alert(1)</script><img src=x onerror=alert(2)>';
  const events = STALE.map((event) => ({ ...event, key: evil, node: evil }));
  const page = html(evil, [new PageMaker([evil]).pack(shown(events, { title: evil }))]);
  // Not the page itself, of which a failure would print every line.
  expect(page.match(/<script[^>]*>/g)).toEqual([
    '<script type="application/octet-stream" class="packed">',
    '<script type="module">',
  ]);
  expect(page.match(/<img/g)).toBeNull();
  expect(/Content-Security-Policy" content="([^"]*)"/.exec(page)![1]).toMatch(
    /^default-src 'none'; script-src 'sha256-[^']+'; style-src 'sha256-[^']+'; /,
  );
});

test('of a run with more messages than a page bears those nearest to the violation stay', () => {
  const maker = new PageMaker(['n1', 'n2']);
  for (let i = 0; i < 50_000; i++)
    maker.trace.onHappening({
      ...{ time: i * 1e4, what: 'sent', message: i + 1, from: 'n1', to: 'n2', arrives: i * 1e4 + 1 },
      content: null,
    });
  const run = runOf(maker.pack(shown(STALE)));
  const { sent } = run.message;
  expect(sent.length).toBe(40_000);
  expect([sent[0], run.header.near]).toEqual([0, sent.at(-1)! - run.end(2) - 1]);
});

test('a page has the counts of the terminal, and a served page links back', () => {
  const packed = new PageMaker(['n1', 'n2']).pack(
    shown(STALE, { counts: { operations: 3, faults: 7, ok: 3 } }),
  );
  expect(runOf(packed).header.counts).toEqual({ operations: 3, faults: 7 });
  expect(html('', [packed], '../a"b')).toContain('<div id="page" data-back="../a&quot;b">');
  expect(html('', [packed])).toContain('<div id="page">');
});

test('a log has plain lines, merged by time with the counterexample, and can be filtered', () => {
  const maker = new PageMaker(['n1', 'n2']);
  const { onHappening, flush } = joiningOutput(maker.trace.onHappening);
  const write = (time: number, node: string, text: string) =>
    onHappening({ time, what: 'console', node, level: 'log', text, isWrite: true });
  write(15e6, 'n1', '\u001b[31mSaved\u001b[0m\t(1)\r\n\n<b>synced</b>\n');
  for (const piece of ['saved ', '(2)', '\n', 'unfinished']) write(35e6, 'n2', piece);
  write(60e6, 'n1', 'x'.repeat(10_500));
  flush();
  const run = runOf(maker.pack(shown(STALE)));
  const rows = nodeRows(run, false);
  expect(mergeRows(rows, violationRows(run, run.header.findings[0]!)).map(({ text }) => text)).toEqual([
    'Saved  (1)',
    '<b>synced</b>',
    'process 0: write x 1: ok',
    'saved (2)',
    'unfinished',
    'process 0: write x 2: ok',
    `${'x'.repeat(10_000)}… (500 more characters)`,
    'process 1: read x: 1',
  ]);
  const found = (node: string, search: string) =>
    filterRows(run, rows, { node, search, events: false }).map(({ text }) => text);
  expect([found('', 'SAVED'), found('n2', 'd (')]).toEqual([['Saved  (1)', 'saved (2)'], ['saved (2)']]);
});

test('a log row begins with the message, and keeps levels and large IDs', () => {
  expect(readableLine('raft2026/01/05 09:00:01 INFO: elected').message).toBe('raft INFO: elected');
  expect(readableLine('ERROR [2026-01-05T09:00:01.5Z] no quorum').message).toBe('ERROR no quorum');
  expect(readableLine('{"ts":1,"msg":"lost\\nleader","id":12345678901234567891}')).toEqual({
    message: 'lost\\nleader',
    fields: 'id=12345678901234567891',
  });
  expect(readableLine('{"msg":"cut off"').message).toBe('{"msg":"cut off"');
});

test('a log that exceeds the limit keeps the lines near the violation, and counts the others', () => {
  const maker = new PageMaker(['n1', 'n2']);
  for (let i = 0; i < 2_500; i++)
    maker.trace.onHappening({
      time: i * 2e4,
      what: 'console',
      node: 'n1',
      level: 'log',
      text: `${i}\n`.repeat(100),
    });
  const run = runOf(maker.pack(shown(STALE)));
  const texts = nodeRows(run, false).map(({ text }) => text);
  expect([texts.length, run.header.omittedLogLines, run.header.near]).toEqual([200_000, 50_000, null]);
  // The counterexample begins at entry 500, and ends after the last entry.
  expect(['500', '1800', '2499'].map((text) => texts.includes(text))).toEqual([true, false, true]);
});

test('a run that proves little says so', () => {
  const writes = STALE.filter(({ f }) => f === 'write');
  const { header } = runOf(new PageMaker(['n1']).pack(shown(writes)));
  expect(header.valid).toBe(true);
  expect(header.doubts).toEqual([expect.stringContaining('read')]);
});

test('long names of nodes are shortened to what tells them apart', () => {
  const names = (...all: string[]) => [...shortNames(all).names.values()];
  expect(names('db-eu-1.example.org', 'db-eu-2.example.org')).toEqual(['db-eu-1', 'db-eu-2']);
  expect(names('a.example.org', 'a.example.com')).toEqual(['a.example.org', 'a.example.com']);
  expect(names('10.0.0.1', '10.0.1.1')).toEqual(['10.0.0.1', '10.0.1.1']);
  expect(names('a.b', 'b')).toEqual(['a.b', 'b']);
  expect(names('one.host')).toEqual(['one.host']);
  expect(shortNames(['n1', 'n2']).names.get('n1')).toBe('n1');
});

test('names and values turn no text around them, and none is longer than anybody reads', () => {
  const evil = '\u202e\ud800\u001b[31m';
  const events = STALE.map((event) => ({ ...event, key: evil, node: evil }));
  const anomaly = { kind: `${evil}${'n'.repeat(100_000)}`, message: `${evil}\nb`, ops: [0] };
  const verdict = { checker: evil, valid: false, anomalies: [anomaly], counts: {}, vacuous: [] } as const;
  const { header, op } = runOf(new PageMaker([]).pack(shown(events, { title: evil, verdicts: [verdict] })));
  expect(op.start).toHaveLength(3);
  expect([header.title, header.nodes, header.keys]).toEqual([
    '\\u202e\\ud800\\u001b[31m',
    ['\\u202e\\ud800\\u001b[31m'],
    ['\\u202e\\ud800\\u001b[31m'],
  ]);
  expect(header.findings[0]!.kind.length).toBeLessThan(300);
});

test('a page names faults as reports do, without all that is declared about them', () => {
  const page = document({ name: 'main', title: '', body: '' });
  expect(page).toContain(KINDS['network/cut'].label);
  expect(page).not.toContain(KINDS['network/cut'].about);
});
