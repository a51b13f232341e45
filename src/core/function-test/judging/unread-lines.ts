import type { Verdict } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { NEMESIS } from '../../../../histories/op.ts';
import { counted } from '../../text/counts.ts';
import { UNREAD } from '../program-messages/line-reader.ts';

/** Lines that are quoted. */
const MAX_QUOTED = 3;

/** Characters of a line that are quoted. */
const LONGEST = 120;

interface Unread {
  readonly line: string;
  readonly program: string;
  readonly why: string;
}

/** Gives no verdict on a run in which a program has written lines for its test that nobody understands: one may say that a promise was broken. */
export function unreadLines(history: History): Verdict[] {
  const lines = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => history.process[i] === NEMESIS && history.fName(i) === UNREAD,
  );
  if (lines.length === 0) return [];
  const quoted = lines.slice(0, MAX_QUOTED).map((i) => {
    const { line, program, why } = history.value(i) as Unread;
    const text = line.length > LONGEST ? `${line.slice(0, LONGEST)} ...` : line;
    return `${program} on ${history.node(i)} wrote ${text}: ${why}`;
  });
  return [
    {
      ...{ checker: 'lines', valid: 'unknown', anomalies: [], counts: { unread: lines.length }, vacuous: [] },
      reason: `${counted(lines.length, 'line')} in MOMUS_OUTPUT can't be read, and may report a violation: ${quoted.join('; ')}${lines.length > MAX_QUOTED ? '; ...' : ''}`,
    },
  ];
}
