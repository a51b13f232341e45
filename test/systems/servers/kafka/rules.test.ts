import { expect, test } from 'vitest';
import { readPlainParameters } from '../../../../src/core/spec/plain-parameters.ts';
import { serverProperties } from '../../../../src/systems/servers/kafka/configuration.ts';
import { kafka } from '../../../../src/systems/servers/kafka/kafka.ts';
import type { Settings } from '../../../../src/systems/servers/kafka/parameters.ts';
import { upgradeWith } from '../../../../src/systems/servers/kafka/upgrade.ts';

const settingsOf = (given: Record<string, string>) =>
  readPlainParameters(kafka.parameters, given, 'kafka') as Settings;

/** The faults after which a campaign excuses an anomaly. */
const excuses = (given: Record<string, string>, anomaly: string) =>
  kafka.weaknesses!(settingsOf(given)).flatMap(({ anomalies, after, fixedIn }) =>
    anomalies.includes(anomaly) && fixedIn === undefined ? after! : [],
  );

test('by default only a power loss excuses lost data, and with fsync nothing does', () => {
  expect(excuses({}, 'lost data')).toEqual(['power loss']);
  expect(kafka.weaknesses!(settingsOf({ fsync: 'true', settings: 'transaction.version=2' }))).toEqual([]);
  expect(excuses({ fsync: 'true', settings: 'log.flush.interval.messages=9' }, 'lost data')).toEqual([
    'power loss',
  ]);
});

test.each([
  [{ acks: '1' }, 'lost data'],
  [{ 'unclean-elections': 'true' }, 'lost data'],
  [{ settings: 'unclean.leader.election.enable=true' }, 'lost data'],
  [{ settings: 'transaction.version=1' }, 'aborted-read'],
])('with %o a partition excuses %s', (given, anomaly) => {
  expect(excuses(given, anomaly)).toContain('partition');
  expect(excuses({}, anomaly)).not.toContain('partition');
});

test("a user's setting replaces Momus's, and a feature is no broker setting", () => {
  const node = { id: 'n1', number: 1, address: '127.0.0.1', data: '/data', home: '/home' };
  const text = serverProperties(
    node,
    [node],
    settingsOf({ settings: 'num.io.threads=7;transaction.version=1' }),
  );
  expect(text.match(/^num\.io\.threads=.*/gm)).toEqual(['num.io.threads=7']);
  expect(text).not.toContain('transaction.version');
});

test('an upgrade begins at version 4.0 or later, and does not go back to an older release', () => {
  const upgrade = upgradeWith(settingsOf({}));
  expect(upgrade.whyUnsupported!([4, 0, 1], [4, 3, 0])).toBeUndefined();
  expect(upgrade.whyUnsupported!([3, 9, 1], [4, 3, 0])).toContain('need Kafka 4');
  expect(upgrade.whyUnsupported!([4, 3, 0], [4, 1, 2])).toContain('newer release');
});
