import type { AnomalyName } from '../glossary/anomalies.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';
import { type Message, type NodeLog, type Run, seeLogs } from './logs.ts';
import type { Report } from './report.ts';

/**
 * *fifo-order*: a node delivered a message without first delivering its sender's previous message. The
 * sender's log gives the order. Without a log, a broadcast that was acknowledged before another was requested
 * on the same node counts as earlier. Checking the immediate predecessor is enough, by induction.
 */
export function checkFifo(run: Run, report: Report): void {
  const { history, logs } = run;
  for (const log of logs) {
    for (const { message, previous } of log.sent) {
      if (previous === undefined) continue;
      const explain = () =>
        `${log.node} broadcast ${formatValue(previous.value)} before ${formatValue(message.value)}`;
      checkPrecedence(run, 'fifo-order', { first: previous, second: message, proof: log, explain }, report);
    }
  }
  for (const [first, second] of requestsInTurn(run)) {
    const explain = () =>
      phrase`${describeOp(history, first.event)} came before ${describeOp(history, second.event)}`;
    const pair = { first: run.messageOf(first.argument), second: run.messageOf(second.argument) };
    checkPrecedence(run, 'fifo-order', { ...pair, proof: [first, second], explain }, report);
  }
}

/**
 * *causal-order*: a node delivered a message without first delivering what the sender had delivered before
 * broadcasting it. Together with FIFO order, this covers a message's immediate causal predecessors, and by
 * induction all of them.
 */
export function checkCausal(run: Run, report: Report): void {
  for (const log of run.logs) {
    for (const { message, delivered } of log.sent) {
      for (const first of delivered) {
        if (first === message) continue;
        const explain = () =>
          `Message ${formatValue(message.value)} depends on message ${formatValue(first.value)}, which ${log.node} had delivered before it broadcast message ${formatValue(message.value)}`;
        checkPrecedence(run, 'causal-order', { first, second: message, proof: log, explain }, report);
      }
    }
  }
}

/** A requirement that `first` is delivered before `second`. */
interface Precedence {
  readonly first: Message;
  readonly second: Message;
  /** The evidence for this order: the sender's log, or two requests. */
  readonly proof: NodeLog | readonly Operation[];
  readonly explain: () => Words;
}

/** Every node that delivered `second` must have delivered `first` before. */
function checkPrecedence(
  { history, logs }: Run,
  kind: AnomalyName,
  { first, second, proof, explain }: Precedence,
  report: Report,
): void {
  const source = 'read' in proof ? proof : undefined;
  const events = 'read' in proof ? [proof.read] : proof;
  for (const log of logs) {
    const { node, read, deliveredAt } = log;
    const at = deliveredAt.get(second);
    if (at === undefined || (deliveredAt.get(first) ?? Number.POSITIVE_INFINITY) < at) continue;
    report(kind, [...events, read], [first, second], () => {
      const [a, b] = [first, second].map(({ value }) => formatValue(value));
      const fault = `delivered message ${b} ${deliveredAt.has(first) ? 'before' : 'without'} message ${a}`;
      const where = seeLogs(history, ...(source === undefined ? [log] : [source, log]));
      // Within one log, the only way to break causal order is to deliver a message before broadcasting it.
      const early =
        kind === 'causal-order' && source === log
          ? `, which means that ${node} delivered message ${b} before broadcasting it`
          : '';
      return phrase`${explain()}. But ${node} ${fault}${early}: ${where}.`;
    });
  }
}

/**
 * For nodes without a log, yields the pairs of broadcasts in which the first was acknowledged before the
 * second was requested. Omits pairs that follow by transitivity.
 */
function* requestsInTurn({ requests, logs }: Run): Generator<readonly [Operation, Operation]> {
  const known = new Set(logs.map(({ node }) => node));
  const unknown = requests.filter((op) => !known.has(nodeOfOperation(op)));
  for (const own of groupBy(unknown, nodeOfOperation).values()) {
    const byEnd = own.filter((op) => op.outcome === 'ok').sort((a, b) => a.end - b.end);
    let done = 0;
    let latestBegin = -1;
    let before: Operation[] = [];
    for (const second of own) {
      for (; byEnd[done] !== undefined && byEnd[done]!.end < second.begin; done++) {
        before.push(byEnd[done]!);
        latestBegin = Math.max(latestBegin, byEnd[done]!.begin);
      }
      // Drop requests that ended before another candidate began: transitivity covers them.
      before = before.filter((op) => op.end > latestBegin);
      for (const first of before) yield [first, second];
    }
  }
}

/**
 * *total-order*: two nodes delivered two messages in different orders. Reported at most once per pair of
 * nodes.
 */
export function checkTotal({ history, logs }: Run, report: Report): void {
  logs.forEach((a, i) => {
    for (const b of logs.slice(i + 1)) {
      const swapped = firstSwap(a, b);
      if (swapped === undefined) continue;
      const [first, then] = swapped.map(({ value }) => formatValue(value));
      report(
        'total-order',
        [a.read, b.read],
        swapped,
        () =>
          `${a.node} delivered message ${first} before message ${then}, but ${b.node} delivered them in the opposite order: ` +
          `${seeLogs(history, a, b)}.`,
      );
    }
  });
}

/**
 * Among the messages that both nodes delivered, finds the first two that are adjacent at `a` and reversed at
 * `b`.
 */
function firstSwap(a: NodeLog, b: NodeLog): [Message, Message] | undefined {
  let last: { readonly message: Message; readonly at: number } | undefined;
  for (const message of a.deliveredAt.keys()) {
    const at = b.deliveredAt.get(message);
    if (at === undefined) continue;
    if (last !== undefined && at < last.at) return [last.message, message];
    last = { message, at };
  }
  return undefined;
}
