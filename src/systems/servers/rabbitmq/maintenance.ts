import type { MaintenanceOperation } from '../toolkit.ts';
import { COOKIE, nameOf, QUEUE, type QueueKind } from './connection.ts';

/**
 * A shell script that evaluates the Erlang expression `$3` on the node `$1`, with the cookie `$2`. It uses `erl_call`,
 * a small C program, because `rabbitmqctl` would start an Erlang VM for each operation. `erl_call` need not be on the
 * PATH, so the script looks for it next to the real `erl`.
 */
const EVALUATE =
  'printf "%s\\n" "$3" | "$(dirname "$(readlink -f "$(command -v erl)")")/erl_call" -name "$1" -c "$2" -r -e';

const FIND_QUEUE = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"${QUEUE}">>))`;

/** Drains and revives a node in one expression, so that the node is revived even if the caller disconnects. */
const DRAIN = erlangOperation(
  'puts a node into maintenance mode, which moves its leaders and closes its connections, and revives it',
  'try rabbit_maintenance:drain(), timer:sleep(500) after rabbit_maintenance:revive() end',
);

const TRANSFER_LEADER = erlangOperation(
  'makes a node the leader of the queue, as a rebalance does',
  `${FIND_QUEUE}, case rabbit_quorum_queue:transfer_leadership(Q, node()) of {migrated, _} -> ok; Other -> Other end`,
);

const SYNC_QUEUE = erlangOperation(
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

/** Defines an operation that evaluates an Erlang expression on a node, and succeeds if the result is `ok`. */
function erlangOperation(about: string, expression: string): MaintenanceOperation {
  return {
    about,
    async run(node, { cluster }) {
      const command = ['sh', '-c', EVALUATE, 'sh', nameOf(node), COOKIE, `${expression}.`] as const;
      const result = (await cluster.run(node.id, command)).trim();
      if (result !== '{ok, ok}') throw new Error(`the server responded ${result}`);
    },
  };
}
