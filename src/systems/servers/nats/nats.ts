import { PADDING_TUNABLE } from '../shared/padding.ts';
import { ownSettings, type System, type Weakness } from '../toolkit.ts';
import { natsDeployment } from './deployment.ts';
import { PARAMETERS, type Settings } from './parameters.ts';
import { upstreamBugs } from './upstream-bugs.ts';

/** The integrity checks also show a loss that no read has seen. */
const LOSSES = ['lost data', 'corrupt-state stream-exists', 'corrupt-state equal-replicas'];

const LAZY_SYNC: Weakness = {
  about:
    'JetStream acknowledges messages before it syncs them, so a power loss can lose recent messages unless sync_interval is always',
  source: 'https://docs.nats.io/nats-concepts/jetstream',
  anomalies: LOSSES,
  after: ['power loss'],
};

const WRITE_ERROR_ASSERTIONS: Weakness = {
  about: 'the server has an Antithesis assertion for each failed write, which an injected disk error reaches',
  source: 'https://github.com/nats-io/nats-server/blob/main/server/filestore.go',
  anomalies: [
    ...['Stream', 'Consumer', 'Meta group', 'Raft', 'Filestore'].map(
      (part) => `${part} encountered write error`,
    ),
    'Stream snapshot flush failed',
    ...['write', 'flush', 'sync'].map((call) => `Filestore msg block encountered ${call} error`),
  ],
  after: ['disk error', 'full disk'],
};

const READ_ERROR_ASSERTIONS: Weakness = {
  about:
    'the server has Antithesis assertions for unreadable data, which it finds in a damaged file and survives',
  source: WRITE_ERROR_ASSERTIONS.source,
  anomalies: ['Filestore encountered read error', 'Filestore msg block encountered read error'],
  after: ['disk error', 'full disk', 'corruption'],
};

const UNPROTECTED_WIPES: Weakness = {
  about:
    'before version 2.12, a server with an empty disk may vote for a server that lacks committed messages',
  source: 'https://github.com/nats-io/nats-server/pull/7038',
  anomalies: LOSSES,
  after: ['replaced disk'],
  fixedIn: '2.12',
};

export const nats: System = {
  name: 'nats',
  about: 'NATS JetStream: a stream of messages, replicated on every server by Raft',
  lecture: 'real servers',
  how: [
    'A message that is published to a stream is acknowledged once a majority of the servers have it in their logs.',
    'A register is the last message of a subject, as in a key-value bucket; a compare-and-set publishes only if the last message of the subject is still the one that was read. Before version 2.9.21 only the leader compares, before it proposes the message to the others, so two concurrent operations may both succeed. An element of the set is a message with a subject of its own.',
    'The queue is a stream of its own whose messages are removed once a consumer acknowledges them. A message that is not acknowledged within two seconds is redelivered, so it may arrive twice.',
    'Reads go to the leader of the stream, which responds from its local state without confirming its leadership. So reads may be stale while it is partitioned. The test still checks for linearizability, to show the trade-off; with --param judged-as=eventual only lost writes count, and with --param reads=confirmed each read is confirmed by a write. A compare-and-set that read another value fails with unconfirmed-mismatch, which implies nothing about the value of the register.',
  ],
  sources: [
    'nats-server, issue 4320: Serializability of Expected-Last-Subject-Sequence is not guaranteed in clustered stream, 2023',
    'NATS, JetStream clustering, docs.nats.io/running-a-nats-service/configuration/clustering/jetstream_clustering',
    'Kingsbury, Jepsen: NATS 2.12.1, 2025',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      'progress',
      'majority-progress',
      'operations complete while a majority can communicate, about ten seconds after a leader is lost',
    ],
  },
  promises: (parameters, workload) =>
    workload === 'queue' ? ['eventual'] : [(parameters as Settings)['judged-as']],
  bugs: {},
  serves: {
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    queue: ['enqueue', 'dequeue'],
    compare: ['request'],
  },
  parameters: PARAMETERS,
  // A key turns on the encryption of all files.
  tunables: { 'jetstream.key': ['', '', 'momus'], ...PADDING_TUNABLE },
  variants: [{ reads: 'confirmed' }, { reads: 'confirmed', sync: 'always' }],
  weaknesses: (parameters) =>
    (new Map(ownSettings(parameters)).get('jetstream.sync_interval') ?? parameters.sync) === 'always'
      ? [WRITE_ERROR_ASSERTIONS, READ_ERROR_ASSERTIONS, UNPROTECTED_WIPES]
      : [LAZY_SYNC, WRITE_ERROR_ASSERTIONS, READ_ERROR_ASSERTIONS, UNPROTECTED_WIPES],
  upstreamBugs: (parameters) => upstreamBugs(parameters as Settings),
  // Message block files, of both a stream and its Raft log.
  checksummedFiles: '*.blk',
  module: import.meta.url,
  worlds: ['virtual', 'linux', 'running'],
  deploy: natsDeployment,
};
