import { expect, test } from 'vitest';
import { comparedRequests } from '../../checkers/compared-requests/compared-requests.ts';
import type { ApiCaveat } from '../../histories/compared-operations.ts';
import { check, historyWith, type StoryOp } from './story.ts';

const client = { process: 0, node: 'n1' };
const SET = { ...client, f: 'request', argument: { command: 'SET', key: 'k' } };
const INDETERMINATE: StoryOp = { ...SET, outcome: 'info' };

const request = (response: unknown, expected = response): StoryOp => ({
  ...SET,
  result: { response, reference: { response: expected } },
});
const compare = (actual: number, expected: number[], isFenced = false): StoryOp => ({
  ...client,
  f: 'compare',
  result: {
    equal: 0,
    isFenced,
    actual: { 'string k': actual },
    expected: expected.map((n) => ({ 'string k': n })),
  },
});
const dumps = (node: string, ...values: number[]): StoryOp[] =>
  values.map((n, i) => ({ process: 0, node, f: 'dump', result: { 'string k': n, _place: i } }));
const fault = (f: string): StoryOp => ({ process: 'nemesis', f, argument: { node: 'n1' } });
const KILL = [fault('process/kill'), fault('process/start')];
const RESTART: StoryOp = { ...client, f: 'restart' };

/** A check of a native run that has found a difference in one field of a stream. */
const verify = (after: string | undefined, replica?: string): StoryOp => ({
  ...client,
  f: 'verify',
  argument: { after },
  result: {
    compared: 1,
    difference: {
      node: 'n1',
      replica,
      actual: { 'stream s': { groups: { g0: { lag: 1 } } } },
      expected: { 'stream s': { groups: { g0: { lag: 2 } } } },
    },
  },
});

function outcomeOf(story: StoryOp[], caveats: ApiCaveat[] = []): string {
  const { anomalies, vacuous } = check(comparedRequests({ caveats }), historyWith(...story));
  const kinds = anomalies.map(({ kind, subtype }) => `${kind} ${subtype}`).join();
  return kinds || (vacuous.length > 0 ? 'blind spot' : 'valid');
}

test.each<[string, string, StoryOp[]]>([
  ['an indeterminate request without an effect', 'valid', [INDETERMINATE, compare(1, [1], true)]],
  ['an indeterminate request with an effect', 'valid', [INDETERMINATE, compare(2, [1, 2], true)]],
  ['responses that differ in a volatile field', 'valid', [request({ _id: 1 }, { _id: 2 }), compare(1, [1])]],
  [
    'contents that neither outcome explains',
    'wrong-contents string',
    [INDETERMINATE, compare(3, [1, 2], true)],
  ],
  ['a restart between requests', 'changed-by-restart stream lag', [verify('restart')]],
  [
    'a kill between requests, and its consequences',
    'changed-by-restart kill',
    [verify('kill'), compare(1, [2])],
  ],
  ['replicas that differ between requests', 'unequal-replicas stream lag', [verify(undefined, 'n2')]],
  ['a wrong response', 'wrong-response SET', [request(1, 2), compare(1, [1])]],
  ['a wrong response that wrong contents explain', 'wrong-contents string', [request(1, 2), compare(1, [2])]],
  ['no final comparison', 'blind spot', [compare(1, [1]), request(1)]],
  [
    'a difference that a late request may explain',
    'blind spot',
    [INDETERMINATE, compare(1, [1]), request(1, 2)],
  ],
  ['a dump that a late request may have torn', 'blind spot', [INDETERMINATE, compare(3, [1, 2])]],
  ['a difference after a fence', 'wrong-response SET', [INDETERMINATE, compare(1, [1], true), request(1, 2)]],
  [
    'a difference after the request has arrived',
    'wrong-response SET',
    [INDETERMINATE, compare(2, [1, 2]), request(1, 2)],
  ],
  ['a difference after a kill', 'wrong-contents string', [INDETERMINATE, ...KILL, compare(0, [1, 2])]],
  ['a kill that preceded the request', 'blind spot', [...KILL, INDETERMINATE, compare(0, [1, 2])]],
  [
    'a late request that may have arrived before the kill',
    'blind spot',
    [INDETERMINATE, compare(1, [1]), ...KILL, compare(2, [1])],
  ],
  [
    'a kill that spared a node',
    'blind spot',
    [INDETERMINATE, ...KILL, compare(0, [1, 2]), ...dumps('n2', 0, 0)],
  ],
  ['a difference after a clock fault', 'blind spot', [fault('clock/step'), compare(1, [2])]],
  ['a replica that catches up', 'valid', [...dumps('n1', 2, 2), ...dumps('n2', 1, 2, 2)]],
  ['a replica that still changes', 'blind spot', [...dumps('n1', 3, 3), ...dumps('n2', 1, 2)]],
  ['a lasting difference', 'unequal-replicas string', [...dumps('n1', 2, 2), ...dumps('n2', 1, 1)]],
  ['a restart without a change', 'valid', [...dumps('n1', 1, 1), RESTART, ...dumps('n1', 1, 1)]],
  [
    'a restart with a change',
    'changed-by-restart string',
    [...dumps('n1', 1, 1), RESTART, ...dumps('n1', 0, 0)],
  ],
  ['no dump after the restart', 'blind spot', [...dumps('n1', 1, 1), RESTART]],
])('%s: %s', (_, expected, story) => {
  expect(outcomeOf(story)).toBe(expected);
});

const POWER_LOSS = [fault('disk/lose-unsynced'), fault('process/start')];
const PEER = dumps('n2', 0, 0);

test.each<[ApiCaveat, string, string, StoryOp[]]>([
  ['unsynced-writes', 'a loss after a power loss', 'blind spot', [...POWER_LOSS, compare(1, [2])]],
  [
    'unsynced-writes',
    'a loss before a power loss',
    'wrong-contents string',
    [compare(1, [2]), ...POWER_LOSS],
  ],
  ['unsynced-writes', 'a loss after a kill', 'wrong-contents string', [...KILL, compare(1, [2])]],
  [
    'stale-responses',
    'a response after a fault',
    'blind spot',
    [...KILL, request(1, 2), compare(1, [2]), ...PEER],
  ],
  ['stale-responses', 'a response without a fault', 'wrong-response SET', [request(1, 2), ...PEER]],
  ['stale-responses', 'a response of a single node', 'wrong-response SET', [...KILL, request(1, 2)]],
  ['stale-responses', 'contents after a fault', 'wrong-contents string', [...KILL, compare(1, [2]), ...PEER]],
])('with the caveat %s, %s: %s', (caveat, _, expected, story) => {
  expect(outcomeOf(story, [caveat])).toBe(expected);
  expect(outcomeOf(story)).toMatch(/^wrong-/);
});

test('nodes may differ if the system does not guarantee equal replicas', () => {
  const history = historyWith(...dumps('n1', 2, 2), ...dumps('n2', 1, 1));
  expect(check(comparedRequests({ replicas: false }), history).valid).toBe(true);
});

test('a command counts as used only if a request with it was not rejected', () => {
  const describe = { ...client, f: 'describe', result: { commands: { GET: null, SET: null, DEL: null } } };
  const rejected = { ...request({ error: 'no' }), argument: { command: 'DEL' } };
  const { details } = check(comparedRequests(), historyWith(describe, request('OK'), rejected));
  expect(details).toEqual({ commands: { GET: false, SET: true, DEL: false } });
});

test('a pass does not count volatile responses as equal, and lists what it has not compared', () => {
  const volatile = { ...request({ _ttl: 1 }, { _ttl: 2 }), argument: { command: 'TTL' } };
  const history = historyWith(request({}), request({ n: 1, _id: 1 }), volatile, volatile, compare(1, [1]));
  const { counts, notes } = check(comparedRequests({ uncompared: ['passwords', 'watches'] }), history);
  expect(counts.responses).toBe(2);
  expect(notes!.slice(-2)).toEqual([
    'did not compare 2 volatile responses, to TTL',
    'never compared: passwords; watches',
  ]);
});
