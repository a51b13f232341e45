import { type Part, partText } from '../../../checkers/history/phrase.ts';
import type { Mention } from '../browser/format/header.ts';
import { cutMiddle } from '../layout.ts';

/** The maximum width of a part, which may contain arbitrarily long names from the user. */
const MAX_PART_WIDTH = 10_000;

/**
 * Turns the operations mentioned in a checker's message into links. The times in `process 2's write("x0", 7) at n3
 * (1.2 s to 1.3 s)` are dropped, because the page shows them separately.
 *
 * `opOf` gives the page's number for an event's operation, or undefined if it is not in the counterexample. `atHome`
 * is set if clients are programs that run on the machines that their operations name.
 */
export function linkedMessage(
  parts: readonly Part[],
  opOf: (event: number) => number | undefined,
  atHome: boolean,
): (string | Mention)[] {
  const linked: (string | Mention)[] = [];
  let followsName = false;
  for (const part of parts) {
    const op = typeof part === 'string' ? undefined : opOf(part.event);
    if (typeof part === 'string' || op === undefined) {
      const text = cutMiddle(partText(part), MAX_PART_WIDTH);
      const last = linked.at(-1);
      // Punctuation after a name belongs to its link, so that it never begins the next line.
      const punctuation = followsName ? /^('s\b)?[.,:]?/.exec(text)![0] : '';
      if (typeof last === 'object') linked.splice(-1, 1, { ...last, text: last.text + punctuation });
      linked.push(text.slice(punctuation.length));
      followsName = false;
      continue;
    }
    const { by, text, node } = part;
    followsName = by === undefined;
    const possessive = by === undefined || by.endsWith("'s") ? "'s" : '';
    const who = atHome && node !== undefined ? node + possessive : by;
    if (who !== undefined) linked.push(cutMiddle(`${who} `, MAX_PART_WIDTH));
    linked.push({ op, text: cutMiddle(text, MAX_PART_WIDTH) });
    if (node !== undefined && !atHome) linked.push(` at ${node}`);
  }
  return linked.filter((part) => part !== '');
}
