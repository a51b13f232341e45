import type { Guarantee } from '../../core/world/guarantee.ts';

const SESSION =
  'A session is one process of the history, up to its first indeterminate operation. It stays on one node, unless the system declares sessions-across-nodes.';

const NO_REPLICATION = 'It does not require updates to reach other nodes; declare eventual for that.';

const WRITE_ORDER =
  "A read of a register sees a write if it returns that write or a later one. As in Terry et al. (1994), all sessions must agree on one order of the writes to a key. That order must keep every writer's order. A session's reads must also allow its own writes to follow the values that it had read.";

const ELEMENTS =
  'In the workloads set and append, a read sees exactly the elements that it returns, and a replica may insert a concurrent append into the middle of a list. The steps of a transaction count as consecutive operations.';

const LASTING =
  "On registers, in the workload sql and with momus check --model, the session's later reads must see those writes too. Terry et al. require them only on the server that showed the write, so Momus assumes that a session reads from one replica, which never loses a write that it has shown. In the workloads set and append, only reads of the same operation must see them.";

const ISOLATION =
  "It applies only to transactions, and requires neither real-time order nor a client's own order, so reads may be stale. Declaring linearizable or sequential as well does not change that; declare strict-serializable instead.";

const SESSION_GUARANTEE = [WRITE_ORDER, ELEMENTS, SESSION, NO_REPLICATION];

function forTransactions(model: string): string {
  return `If the system also declares an isolation level, such as snapshot-isolation or serializable, this guarantee applies only to operations on single objects. Otherwise each transaction counts as one operation, and is checked as ${model}.`;
}

/** The rules that Momus checks for a declared guarantee, where its short definition leaves room for interpretation. */
export const CHECKED_DEFINITIONS: Readonly<Partial<Record<Guarantee, readonly string[]>>> = {
  linearizable: [
    'A failed operation has no effect. An indeterminate operation may take effect at any time after its invocation, or never.',
    forTransactions('strict-serializable'),
  ],
  'linearizable-elements': [
    "A read of a set must contain every element that was acknowledged, or that another read had returned, before it began. Jepsen's set-full checker with :linearizable? checks the same.",
    'Declare it for the workload set if a read visits several shards or pages. Other workloads check it as regular.',
  ],
  'strict-serializable': [
    'An operation on a single object counts as a transaction, so it must be linearizable. Declaring a weaker isolation level as well changes nothing.',
  ],
  serializable: ["Adya's PL-3: it forbids G0, G1 and G2, including write skew and phantoms.", ISOLATION],
  'repeatable-read': [
    "Adya's PL-2.99: it forbids G0, G1 and G2-item, including write skew. The REPEATABLE READ of PostgreSQL is snapshot-isolation instead.",
    ISOLATION,
  ],
  'snapshot-isolation': [
    'It forbids G0, G1, lost updates, read skew and long forks. It allows dependency cycles with two adjacent anti-dependencies, such as write skew.',
    ISOLATION,
  ],
  'read-committed': [
    "Adya's PL-2: it forbids write cycles (G0), aborted reads (G1a), intermediate reads (G1b) and circular information flow (G1c). A transaction must see its own writes, which Elle and --model read-committed do not require.",
    ISOLATION,
  ],
  sequential: [
    'One order covers all keys. In a history with times, a read of null or a failed cas cannot have seen an update that began after it completed.',
    forTransactions('strong-session-serializable'),
    SESSION,
    NO_REPLICATION,
  ],
  regular: [
    'It applies to each single object. Two reads that overlap a write may return the new value first and the old value second.',
  ],
  causal: [
    'This is causal convergence (CCv in Bouajjani et al. 2017). The causal order is the transitive closure of session order and reads-from. One total order of the writes must extend it, and each read must return the result of the writes in its causal past, in that order.',
    'It implies all four session guarantees. The writes of a transaction must become visible together.',
    'For a recorded history, use momus check --model causal. On registers, --checker causal, causal() and toBeCausal() check the weaker model CC, which needs no total order.',
    'In the workload append, a replica may insert a concurrent append into the middle of a list. The workload sql and momus check --model forbid that.',
    SESSION,
    NO_REPLICATION,
  ],
  'read-your-writes': [
    'A read must see every earlier write of its session to that key.',
    ...SESSION_GUARANTEE,
  ],
  'monotonic-reads': [
    'A read must see every write that an earlier read of its session returned for that key. In the workload sql and with momus check --model, the earlier read of a list must be a prefix of the later read.',
    ...SESSION_GUARANTEE,
  ],
  'monotonic-writes': [
    "A session that reads a write must also see the writer's earlier writes, to any key. A list must keep each writer's order.",
    LASTING,
    ...SESSION_GUARANTEE,
  ],
  'writes-follow-reads': [
    'A session that reads a write must also see the writes that the writer had read before, from any key. All sessions must order those writes before it. If one of them is to the same register, the session must keep seeing the newer write.',
    LASTING,
    ...SESSION_GUARANTEE,
  ],
  'sessions-across-nodes': [
    'Clients change nodes at random, and the checkers treat all operations of a process as one session.',
    'Each move opens a new client. A client returns its token in the field session of a response, and Momus passes it in the field session of the next operation. A node that lags behind the token may wait, or reject the operation.',
    'If the system declares monotonic-writes or writes-follow-reads without monotonic-reads, each session reads from one node, and only its blind writes move.',
    'An indeterminate operation ends its session. The final reads use new sessions.',
  ],
  eventual: [
    'The final reads of all nodes must agree, and no read may return a value that was never written. Sets, lists and counters must reflect every acknowledged update. A read of a set may repeat an element, as after a redelivery; a final read of a list may not.',
    "A register's update is lost if the final value is the initial value, or one that the update's client had read or written before on the same node. Updates on a node that crashed permanently may be lost.",
    'A queue must deliver every acknowledged element at least once, in any order.',
  ],
};
