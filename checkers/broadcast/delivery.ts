import { describeOp, formatValue, list } from '../history/describe.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { phrase } from '../history/phrase.ts';
import { type Message, type NodeLog, type Run, seeLogs } from './logs.ts';
import type { Report } from './report.ts';

/** *self-delivery*: a node acknowledged a broadcast and never delivered the message itself. */
export function checkSelfDelivery(run: Run, report: Report): void {
  const { history } = run;
  for (const { request, message, log } of acknowledgedBroadcasts(run)) {
    if (log.deliveredAt.has(message)) continue;
    report(
      'self-delivery',
      [request, log.read],
      [message],
      () =>
        phrase`${describeOp(history, request.event)} was acknowledged, but the sender, ${log.node}, never delivered message ${formatValue(request.argument)}: ${seeLogs(history, log)}.`,
    );
  }
}

/**
 * *delivery*: a surviving node acknowledged a broadcast, and another surviving node never delivered the
 * message.
 */
export function checkDelivery(run: Run, report: Report): void {
  const { history, logs } = run;
  const finals = logs.filter(({ final }) => final);
  for (const { request, message, log } of acknowledgedBroadcasts(run)) {
    const without = finals.filter((other) => other !== log && !other.deliveredAt.has(message));
    if (without.length === 0) continue;
    const lacking = without[0]!;
    report(
      'delivery',
      [request, lacking.read],
      [message],
      () =>
        phrase`${describeOp(history, request.event)} was acknowledged and its sender, ${log.node}, stayed up, but
          ${list(without.map(({ node }) => node))} never delivered message ${formatValue(request.argument)}:
          ${seeLogs(history, lacking)}.`,
    );
  }
}

/** Yields each acknowledged broadcast of a surviving node, with that node's final log. */
function* acknowledgedBroadcasts({ requests, messageOf, logs }: Run) {
  const finals = new Map(logs.filter(({ final }) => final).map((log) => [log.node, log]));
  for (const request of requests) {
    const log = request.outcome === 'ok' ? finals.get(nodeOfOperation(request)) : undefined;
    if (log !== undefined) yield { request, message: messageOf(request.argument), log };
  }
}

/** *duplication*: a node delivered a message twice. */
export function checkDuplication({ history, logs, earlier }: Run, report: Report): void {
  for (const log of [...logs, ...earlier])
    for (const [message, times] of log.repeated)
      report('duplication', [log.read], [message], () => {
        const often = times === 2 ? 'twice' : `${times} times`;
        return `${log.node} delivered message ${formatValue(message.value)} ${often}: ${seeLogs(history, log)}.`;
      });
}

/** *creation*: a node delivered a message that had not been broadcast yet. */
export function checkCreation({ history, logs, earlier }: Run, report: Report): void {
  for (const log of [...logs, ...earlier]) {
    for (const message of log.deliveredAt.keys()) {
      const { request } = message;
      if (request === undefined || request.begin > log.read.end)
        reportCreated({ history }, log, message, report);
    }
    for (const message of log.premature)
      report(
        'creation',
        [log.read],
        [message],
        () =>
          `${log.node} delivered message ${formatValue(message.value)} before it broadcast that message itself: ` +
          `${seeLogs(history, log)}.`,
      );
  }
}

function reportCreated(
  { history }: Pick<Run, 'history'>,
  log: NodeLog,
  message: Message,
  report: Report,
): void {
  const { value, request, failed } = message;
  const attempt = request ?? failed;
  const observation = () => `${log.node} delivered message ${formatValue(value)}, but`;
  const where = () => seeLogs(history, log);
  if (attempt === undefined) {
    report('creation', [log.read], [message], () => `${observation()} no node broadcast it: ${where()}.`);
    return;
  }
  const why = attempt === failed ? 'definitely failed' : 'began only after that';
  report(
    'creation',
    [attempt, log.read],
    [message],
    () => phrase`${observation()} ${describeOp(history, attempt.event)} ${why}: ${where()}.`,
  );
}

/** *delivery-agreement*: one node delivered a message, and another surviving node never did. */
export function checkDeliveryAgreement({ history, logs }: Run, report: Report): void {
  const finals = logs.filter(({ final }) => final);
  const reported = new Set<Message>();
  for (const log of finals) {
    for (const message of log.deliveredAt.keys()) {
      if (reported.has(message)) continue;
      const without = finals.filter(({ deliveredAt }) => !deliveredAt.has(message));
      if (without.length === 0) continue;
      reported.add(message);
      const lacking = without[0]!;
      report(
        'delivery-agreement',
        [log.read, lacking.read],
        [message],
        () =>
          `${log.node} delivered message ${formatValue(message.value)}, but ${list(without.map(({ node }) => node))} never did: ` +
          `${seeLogs(history, log, lacking)}.`,
      );
    }
  }
}
