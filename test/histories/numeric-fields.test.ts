import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { HistoryFormat } from '../../histories/format.ts';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

async function eventsOf(format: HistoryFormat, text: string) {
  writeFileSync(path('history'), `${text}\n`);
  return [...(await readHistory(path('history'), { format, name: 'history' })).history];
}

const Input = { Op: 1, Key: 'x', Value: 'a' };
const operations = (...all: readonly object[]) =>
  JSON.stringify(all.map((fields, i) => ({ Input, Output: {}, Call: 2 * i, Return: 2 * i + 1, ...fields })));

test("Porcupine's clients stay apart, however their IDs are written", async () => {
  const ids = ['1', 0, 1, 'a', -1, 2 ** 40, 'a', `${2 ** 40}`];
  const events = await eventsOf('porcupine', operations(...ids.map((ClientId) => ({ ClientId }))));
  expect(events.filter(({ type }) => type === 'invoke').map(({ process }) => process)).toEqual([
    1, 0, 1, 2, 3, 4, 2, 4,
  ]);
});

test("Porcupine's events may have their numbers as strings", async () => {
  const text = JSON.stringify([
    { ClientId: '3', Kind: '0', Id: '7', Value: Input },
    { ClientId: 3, Kind: '1', Id: 7, Value: {} },
  ]);
  expect(await eventsOf('porcupine', text)).toMatchObject([
    { process: 3, type: 'invoke' },
    { process: 3, type: 'ok' },
  ]);
});

test.each<[HistoryFormat, string, string]>([
  ['porcupine', operations({ ClientId: 1.5 }), '"ClientId" of operation 0 must be'],
  ['porcupine', operations({}, { Return: 'soon' }), '"Return" of operation 1 must be a number, not "soon"'],
  ['porcupine', operations({ Input: { ...Input, Key: [1] } }), '"Key" must be'],
  ['porcupine', operations({ Output: { Unknown: 1 } }), '"unknown" of an output must be true or false'],
  ['porcupine', JSON.stringify([{ Kind: 2, Id: 0, Value: Input }]), '"Kind" of event 0 must be'],
  [
    'porcupine',
    JSON.stringify([0, 1].map(() => ({ Kind: false, Id: 0, Value: Input }))),
    'event 1 has the "Id"',
  ],
  ['plume', 'w(1,1,4294967296,0)', 'history:1: the process number 4294967296 is too large'],
  ['etcd-log', '4294967296\t:invoke\t:read\tnil', 'history:1: the process number 4294967296 is too large'],
  ['dbcop', '[[{"committed":true,"events":[{"write":1,"variable":0,"value":1}]}]]', 'is neither'],
])('%s rejects %s', async (format, text, message) => {
  await expect(eventsOf(format, text)).rejects.toThrow(message);
});

test.each<[HistoryFormat, string]>([
  ['plume', 'w(1,9007199254740993,0,0)'],
  ['awdit', 'w 1 9007199254740993'],
  ['dbcop-text', '[x:=9007199254740993]'],
])('%s does not round a large integer', async (format, text) => {
  expect(JSON.stringify(await eventsOf(format, text))).toContain('9007199254740993');
});

test("dbcop's version 0 is the initial value, also as a string", async () => {
  const events = await eventsOf('dbcop', '[[{"committed":true,"events":[["r","1","0"]]}]]');
  expect(events.at(-1)!.value).toEqual([['r', 1, null]]);
});
