// @module-tag slow
import { expect, test } from 'vitest';
import { withOtherQuorumPort } from '../../../../src/systems/servers/zookeeper/maintenance.ts';

test('a reconfig alternates between two quorum ports, and changes nothing else', () => {
  const line = (port: number) => `server.1=10.0.0.1:${port}:3888:participant;10.0.0.1:2181`;
  expect(withOtherQuorumPort(line(2888))).toBe(line(2889));
  expect(withOtherQuorumPort(line(2889))).toBe(line(2888));
});
