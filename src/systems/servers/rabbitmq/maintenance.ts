import type { MaintenanceOperation } from '../toolkit.ts';
import { COOKIE, nameOf, QUEUE, type QueueKind } from './connection.ts';

/**
 * Evaluates `$3` on the node `$1` with the cookie `$2`. `rabbitmqctl` would start an Erlang VM for each operation, while `erl_call` is a
 * small C program. It lies beside the real `erl`, and need not be on the PATH.
 */
const EVALUATE =
  'printf "%s\\n" "$3" | "$(dirname "$(readlink -f "$(command -v erl)")")/erl_call" -name "$1" -c "$2" -r -e';

const FIND_QUEUE = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"${QUEUE}">>))`;

/** The server runs the whole expression, so a node is revived even if the caller has gone. */
const DRAIN = evaluation(
  'puts a node into maintenance mode, which moves its leaders and closes its connections, and revives it',
  'try rabbit_maintenance:drain(), timer:sleep(500) after rabbit_maintenance:revive() end',
);

const TRANSFER_LEADER = evaluation(
  'makes a node the leader of the queue, as a rebalance does',
  `${FIND_QUEUE}, case rabbit_quorum_queue:transfer_leadership(Q, node()) of {migrated, _} -> ok; Other -> Other end`,
);

const SYNC_QUEUE = evaluation(
  'copies the messages of the queue to the mirrors that lack them',
  `${FIND_QUEUE}, rabbit_amqqueue:sync_mirrors(Q)`,
);

/** The operations behind `rabbitmq-upgrade drain` and `revive`, `rabbitmq-queues rebalance` and `rabbitmqctl sync_queue`. */
export function maintenanceOf(queue: QueueKind): Readonly<Record<string, MaintenanceOperation>> {
  return {
    drain: DRAIN,
    ...(queue === 'quorum' && { 'transfer-leader': TRANSFER_LEADER }),
    ...(queue === 'mirrored' && { 'sync-queue': SYNC_QUEUE }),
  };
}

/** An operation that succeeds if its Erlang expression gives `ok`. */
function evaluation(about: string, expression: string): MaintenanceOperation {
  return {
    about,
    async run(node, { cluster }) {
      const command = ['sh', '-c', EVALUATE, 'sh', nameOf(node), COOKIE, `${expression}.`] as const;
      const result = (await cluster.run(node.id, command)).trim();
      if (result !== '{ok, ok}') throw new Error(`the server responded ${result}`);
    },
  };
}
