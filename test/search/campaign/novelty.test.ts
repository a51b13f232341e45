import { expect, test } from 'vitest';
import { HistoryBuilder } from '../../../histories/builder.ts';
import { behavioursOf } from '../../../src/run/judging/behaviours.ts';
import { Novelty } from '../../../src/search/campaign/general/novelty.ts';
import type { RunReport } from '../../../src/search/executor/chunk.ts';

test('log lines that differ only in their dates, numbers and IDs are one behaviour', () => {
  const log = [
    'Mon 04 Jan 12:00:01 member ab became leader in term 7',
    'Tue 05 Feb 09:10:11 member 8e9e05c5 became leader in term 12',
    'Tue 05 Feb 09:10:12 member 8e9e05c5 became follower in term 13',
  ].join('\n');
  expect(behavioursOf(new HistoryBuilder().build(), { 'n1/db.log': log }).behaviours).toHaveLength(2);
});

test('a campaign has not levelled off while its search of sites still crashes new sites', () => {
  const novelty = new Novelty();
  const add = (scenario: string, kills?: number) => {
    const line = { parts: { scenario } };
    const sites = kills === undefined ? undefined : [{ site: { id: 'a' }, trials: [kills, 0] }];
    const report = { line, behaviours: [1], sites } as unknown as RunReport;
    novelty.add({ ...report.line, ...novelty.newIn(report) });
    for (let i = 0; i < 10; i++) novelty.add({ ...report.line, parts: undefined, newBehaviours: [] });
    return novelty.growth.hasLevelledOff;
  };
  expect([add('churn'), add('sites', 0), add('sites', 1), add('sites', 1)]).toEqual([
    false,
    false,
    false,
    true,
  ]);
});

test('log lines that report a problem, and the errors of clients, are errors', () => {
  const history = new HistoryBuilder();
  for (const [process, error] of [
    [0, 'index 7 is gone'],
    [1, 'index 8 is gone'],
    ['nemesis', 'no target'],
  ] as const) {
    history.append({ time: 0, process, type: 'invoke', f: 'read', value: null });
    history.append({ time: 0, process, type: 'info', f: 'read', value: null, error });
  }
  const log = [
    'listening on 7000',
    '\x1b[31m[ERR] raft: term 3 is stale\x1b[0m',
    '[ERR] raft: term 4 is stale',
  ];
  expect(behavioursOf(history.build(), { 'n1/db.log': log.join('\n') }).errors).toMatchObject([
    { source: 'client', text: 'read: index 7 is gone' },
    { source: 'server', text: 'n1/db.log: [ERR] raft: term 3 is stale' },
  ]);
});
