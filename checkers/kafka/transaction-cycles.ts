import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { edge, type Operation } from '../history/operations.ts';
import { joined, type Phrase, phrase } from '../history/phrase.ts';
import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import type { Logs, Message, Partition } from './partitions.ts';
import { nameOf } from './wording.ts';

/** `wr`: `to` polled the message that `from` sent. `ww`: `to` sent the message directly after that of `from`. */
interface Dependency {
  readonly kind: 'wr' | 'ww';
  readonly from: Message;
  readonly to: Message;
}

/**
 * Reports dependency cycles among transactions. A cycle of wr edges is *G1c*. With `isolatedWrites`, ww edges
 * count too, and a cycle of only ww edges is *G0*. Kafka itself does not isolate writes.
 */
export function reportCycles(
  history: History,
  findings: Findings,
  logs: Logs,
  isolatedWrites: boolean,
): void {
  const numbers = new Map<Operation, number>();
  for (const { op } of logs.operations) numbers.set(op, numbers.size);
  const edges = new Edges();
  const dependencies: Dependency[] = [];
  const add = (kind: Dependency['kind'], from: Message, to: Message): void => {
    if (from.op === to.op) return;
    dependencies[edges.add(numbers.get(from.op)!, numbers.get(to.op)!)] = { kind, from, to };
  };
  for (const { op, polls } of logs.operations) {
    if (op.outcome !== 'ok') continue;
    for (const message of polls.flat()) {
      const sender = writerOf(logs.partitions.get(message.partition)!, message);
      if (sender !== undefined) add('wr', sender, message);
    }
  }
  if (isolatedWrites) for (const partition of logs.partitions.values()) addWrites(partition, add);
  const graph = edges.graph(numbers.size);
  for (const component of cyclicComponents(graph)) {
    const cycle = shortCycle(graph, component, () => false).map((edge) => dependencies[graph.label[edge]!]!);
    const kind = cycle.every((step) => step.kind === 'ww') ? 'G0' : 'G1c';
    const explain = () =>
      phrase`${joined(
        cycle.map((step) => dependencyText(history, step)),
        '. ',
      )}. These dependencies form a cycle, so no order of the transactions satisfies them.`;
    const evidence = () => ({
      edges: cycle.map((step) =>
        edge(step.from.op, step.to.op, step.kind, phrase`${dependencyText(history, step)}.`),
      ),
      keys: cycle.map(({ from }) => from.partition),
    });
    const ops = cycle.map(({ from }) => from.op.event);
    findings.add(kind, ops, explain, undefined, evidence);
  }
}

function addWrites(
  partition: Partition,
  add: (kind: Dependency['kind'], from: Message, to: Message) => void,
): void {
  let before: Message | undefined;
  for (const offset of partition.offsets) {
    const sender = writerOf(partition, partition.log.get(offset)![0]!);
    if (before !== undefined && sender !== undefined) add('ww', before, sender);
    before = sender;
  }
}

/** The send of a message, if only one operation sent it. */
function writerOf({ sends }: Partition, message: Message): Message | undefined {
  const senders = sends.get(identity(message.value)) ?? [];
  return senders.length === 1 ? senders[0] : undefined;
}

function dependencyText(history: History, { kind, from, to }: Dependency): Phrase {
  const [a, b] = [nameOf(history, from.op), nameOf(history, to.op)];
  return kind === 'wr'
    ? phrase`${b} received message ${formatValue(from.value)} from log ${from.partition}, which ${a} had sent`
    : phrase`${b} sent message ${formatValue(to.value)} to log ${from.partition} directly after ${a} sent message ${formatValue(from.value)}`;
}
