import type { Verdict } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { NEMESIS } from '../../../../histories/op.ts';
import { counted } from '../../text/counts.ts';
import { UNREAD } from '../program-messages/line-reader.ts';

/** Maximum number of lines quoted. */
const MAX_QUOTED = 3;

/** Maximum length of a quoted line. */
const MAX_LINE_LENGTH = 120;

interface Unread {
  readonly line: string;
  readonly program: string;
  readonly why: string;
}

/** Returns `unknown` if a program wrote lines to `MOMUS_OUTPUT` that could not be parsed, since an unparsed line may report a violation. */
export function unreadLines(history: History): Verdict[] {
  const lines = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => history.process[i] === NEMESIS && history.fName(i) === UNREAD,
  );
  if (lines.length === 0) return [];
  const quoted = lines.slice(0, MAX_QUOTED).map((i) => {
    const { line, program, why } = history.value(i) as Unread;
    const text = line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)} ...` : line;
    return `${program} on ${history.node(i)} wrote ${text}: ${why}`;
  });
  return [
    {
      checker: 'lines',
      valid: 'unknown',
      anomalies: [],
      counts: { unread: lines.length },
      vacuous: [],
      reason: `${counted(lines.length, 'line')} in MOMUS_OUTPUT can't be read, and may report a violation: ${quoted.join('; ')}${lines.length > MAX_QUOTED ? '; ...' : ''}`,
    },
  ];
}
