import type { UpstreamBug } from '../toolkit.ts';
import type { Settings } from './parameters.ts';

const REPOSITORY = 'https://github.com/nats-io/nats-server';
const DISK_FAULTS = ['power loss', 'disk error', 'full disk', 'corruption', 'replaced disk'];

const STALE_LEADER: UpstreamBug = {
  about: 'an isolated leader serves stale reads, because a read does not contact a quorum',
  link: `${REPOSITORY}/pull/7146`,
  anomalies: ['stale-read', 'stale'],
  after: ['partition'],
  without: DISK_FAULTS,
};

const WITH_ANY_READS: readonly UpstreamBug[] = [
  {
    about: 'two concurrent messages with the same expected last sequence of a subject are both accepted',
    link: `${REPOSITORY}/issues/4320`,
    anomalies: ['lost data'],
    message: /both found .* and succeeded/,
    without: DISK_FAULTS,
    versions: [{ since: '2.9', fixedIn: '2.9.21' }],
  },
  {
    about: 'one message with a wrong Nats-Expected-Last-Msg-Id stops a replicated stream',
    link: 'found/servers/nats-expected-id',
    anomalies: ['Stream encountered write error'],
    operation: /Nats-Expected-Last-Msg-Id/,
    without: DISK_FAULTS,
    versions: [{ since: '2.14' }],
  },
];

export function upstreamBugs({ reads }: Settings): readonly UpstreamBug[] {
  return reads === 'confirmed' ? WITH_ANY_READS : [...WITH_ANY_READS, STALE_LEADER];
}
