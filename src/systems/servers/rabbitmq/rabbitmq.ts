import type { System, Weakness } from '../toolkit.ts';
import { PARAMETERS, rabbitmqDeployment } from './deployment.ts';

const UNSYNCHRONIZED_MIRROR: Weakness = {
  about: 'a classic mirrored queue loses messages when an unsynchronized mirror becomes its leader',
  source: 'https://www.rabbitmq.com/docs/3.13/ha#unsynchronised-mirrors',
  anomalies: ['lost'],
  after: ['kill', 'power loss', 'restart', 'upgrade', 'partition', 'slow links', 'connection reset', 'pause'],
};

export const rabbitmq: System = {
  name: 'rabbitmq',
  about: 'the message broker, with a quorum queue (Raft), a classic queue or a mirrored queue',
  lecture: 'real servers',
  how: [
    'By default the queue is a quorum queue: a log that Raft replicates. An enqueue is confirmed once a majority of the replicas have the message.',
    'A dequeue takes the first message and acknowledges it. The broker keeps the message until the acknowledgement, and redelivers it if the connection breaks. A message may therefore be delivered twice, but a confirmed message is not lost.',
    'With --param queue=classic the queue exists only on the first server, and is unavailable while that server is down. With queue=mirrored each server has a copy and one copy is the leader; an enqueue is confirmed once all copies have it. A server that rejoins receives new messages, but no earlier ones. If the last synchronized copy fails, an unsynchronized copy becomes the leader. For both types, the test checks that no confirmed message is lost. A campaign lists the losses of a mirrored queue as documented.',
    'A server on the minority side of a partition pauses until it can reach a majority again (pause_minority).',
    'With Mnesia, a stopped cluster waits for the server that stopped last. If that server is lost, an operator must run rabbitmqctl forget_cluster_node --offline or force_boot. So the test does not require progress after a permanent crash.',
  ],
  sources: [
    'RabbitMQ, Quorum Queues, rabbitmq.com/docs/quorum-queues',
    'RabbitMQ 3.10, Classic Queue Mirroring, rabbitmq.com/ha.html (gone in RabbitMQ 4)',
    'Kingsbury, Jepsen: RabbitMQ, 2014',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['eventual'],
    liveness: [
      'progress',
      'operations complete while a majority can communicate, about ten seconds after a leader is lost; a classic queue without mirrors also needs its server to be in that majority',
    ],
  },
  bugs: {},
  slowStart: true,
  serves: { queue: ['enqueue', 'dequeue'] },
  parameters: PARAMETERS,
  weaknesses: ({ queue }) => (queue === 'mirrored' ? [UNSYNCHRONIZED_MIRROR] : []),
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: rabbitmqDeployment,
};
