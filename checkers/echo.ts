import { isDeepStrictEqual } from 'node:util';
import type { History } from '../histories/history.ts';
import type { Checker, Verdict } from './checker.ts';
import { Findings } from './findings.ts';
import { describeOp, formatValue } from './history/describe.ts';
import { operationsOf } from './history/operations.ts';
import { phrase } from './history/phrase.ts';
import { requireNoOptions } from './known-options.ts';

/**
 * Checks that each response equals its request (Maelstrom's `echo`). Operations: `echo` (value: anything;
 * completion value: the response). A different response is *altered*. Maelstrom records the whole message, `{
 * echo, type, ... }`.
 */
export function echo(options?: never): Checker {
  requireNoOptions('echo', options);
  return { name: 'echo', about: 'what is sent comes back unchanged', looksAt: ['echo'], check: checkEcho };
}

function checkEcho(history: History): Verdict {
  const findings = new Findings(history);
  const answered = operationsOf(history).filter((op) => op.f === 'echo' && op.outcome === 'ok');
  for (const { event, argument, result: answer } of answered) {
    const result = isDeepStrictEqual(argument, answer) ? answer : echoIn(answer);
    if (isDeepStrictEqual(argument, result)) continue;
    findings.add(
      'altered',
      [event],
      () =>
        phrase`${formatValue(argument)} came back as ${formatValue(result)}: ${describeOp(history, event)}.`,
    );
  }
  const vacuous = answered.length === 0 ? ['no echo succeeded'] : [];
  return findings.verdict('echo', {
    compared: { count: answered.length, unit: 'response' },
    counts: { answered: answered.length },
    vacuous,
  });
}

function echoIn(answer: unknown): unknown {
  const isMessage = typeof answer === 'object' && answer !== null && 'echo' in answer && 'type' in answer;
  return isMessage ? answer.echo : answer;
}
