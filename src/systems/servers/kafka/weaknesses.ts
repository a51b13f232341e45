import type { Weakness } from '../toolkit.ts';
import { chosenSettings, type Settings } from './parameters.ts';

const DOCUMENTATION = 'https://kafka.apache.org/documentation/';

/** A consumer that had read the lost end of a log starts again at its beginning. */
const LOSSES = ['lost data', 'lost-offset', 'nonmonotonic-poll', 'int-poll-skip'];

/** The faults that can delay a request, or make a client repeat it. */
const DELAYS = ['partition', 'slow links', 'connection reset', 'pause', 'slow disk'];

/** The faults after which a partition can have a new leader. */
const FAILOVERS = [...DELAYS, 'kill', 'power loss', 'restart', 'upgrade', 'disk error', 'full disk'];

const LAZY_FLUSH: Weakness = {
  about:
    'Kafka relies on replication instead of fsync, so a power loss of all in-sync replicas can lose acknowledged messages',
  source: `${DOCUMENTATION}#appvsosflush`,
  // A transaction is torn if only the marker that aborts it, or only the coordinator's decision, is lost.
  anomalies: [...LOSSES, 'aborted-read'],
  after: ['power loss'],
};

const LEADER_ACKS: Weakness = {
  about: 'with acks=1, a message is lost if its leader changes before a follower has copied it',
  source: `${DOCUMENTATION}#producerconfigs_acks`,
  anomalies: LOSSES,
  after: [...FAILOVERS, 'move-leader (maintenance)', 'reassign (maintenance)'],
};

/** `acks=1` rules out idempotence. */
const REPEATED_SENDS: Weakness = {
  about: 'a producer without idempotence can write a message twice when it retries',
  source: `${DOCUMENTATION}#producerconfigs_enable.idempotence`,
  anomalies: ['duplicate'],
  after: LEADER_ACKS.after!,
};

const UNCLEAN_ELECTION: Weakness = {
  about: 'an unclean election can make a replica the leader that lacks acknowledged messages',
  source: `${DOCUMENTATION}#design_uncleanleader`,
  anomalies: [...LOSSES, 'aborted-read'],
  after: FAILOVERS,
};

const LATE_END_OF_TRANSACTION: Weakness = {
  about:
    "before transaction.version 2, a delayed commit or abort can end its producer's next transaction (KAFKA-17754)",
  source: 'https://issues.apache.org/jira/browse/KAFKA-17754',
  anomalies: [
    'lost-write',
    'lost-offset',
    'aborted-read',
    'precommitted-read',
    'poll-skip',
    'int-poll-skip',
    'G1c',
  ],
  after: DELAYS,
  // A lost message of a plain send remains a finding.
  message: /transaction|the group/,
};

/** Two in-sync replicas have each message. Without eligible leader replicas (KIP-966), the last of them can be elected after a loss. */
function lazyFlushWith(chosen: ReadonlyMap<string, string>): Weakness[] {
  const eligible = chosen.get('eligible.leader.replicas.version');
  const copies = eligible === '0' ? 1 : 2;
  const nodes = Math.min(copies, Number(chosen.get('min.insync.replicas') ?? copies));
  // Eligible leader replicas are the default since 4.1.
  const inOldReleases =
    eligible === undefined && nodes > 1 ? [{ ...LAZY_FLUSH, nodes: 1, fixedIn: '4.1' }] : [];
  return [{ ...LAZY_FLUSH, nodes }, ...inOldReleases];
}

/** The failures that Kafka's documentation allows with these parameters and drawn settings. */
export function weaknessesWith(settings: Settings): Weakness[] {
  const chosen = chosenSettings(settings);
  return [
    ...(Number(chosen.get('transaction.version')) < 2 ? [LATE_END_OF_TRANSACTION] : []),
    ...(chosen.get('log.flush.interval.messages') === '1' ? [] : lazyFlushWith(chosen)),
    ...(settings.acks === '1' ? [LEADER_ACKS, REPEATED_SENDS] : []),
    ...(chosen.get('unclean.leader.election.enable') === 'true' ? [UNCLEAN_ELECTION] : []),
  ];
}
