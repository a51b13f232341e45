import { type Part, partText } from '../../../checkers/history/phrase.ts';
import type { Mention } from '../browser/format/header.ts';
import { cutMiddle } from '../layout.ts';

/** Columns of a part, in which names of the user's may stand. */
const LONGEST = 10_000;

/**
 * A checker's message with the operations of its proof as links. Of `process 2's write("x0", 7) at n3 (1.2 s to 1.3 s)` the times go: the page
 * shows them beside. `opOf`: the number of an event's operation in the page; undefined where it is not in the proof. `atHome`: whether
 * clients are programs on the machines that their operations name.
 */
export function linkedMessage(
  parts: readonly Part[],
  opOf: (event: number) => number | undefined,
  atHome: boolean,
): (string | Mention)[] {
  const linked: (string | Mention)[] = [];
  let isNamed = false;
  for (const part of parts) {
    const op = typeof part === 'string' ? undefined : opOf(part.event);
    if (typeof part === 'string' || op === undefined) {
      const text = clients(partText(part));
      const last = linked.at(-1);
      // Punctuation after a name belongs to its link, so that it never begins the next line.
      const end = isNamed ? /^('s\b)?[.,:]?/.exec(text)![0] : '';
      if (typeof last === 'object') linked.splice(-1, 1, { ...last, text: last.text + end });
      linked.push(text.slice(end.length));
      isNamed = false;
      continue;
    }
    const { by, text, node } = part;
    isNamed = by === undefined;
    const who = atHome && node !== undefined ? `${node}'s` : by;
    if (who !== undefined) linked.push(clients(`${who} `));
    linked.push({ op, text: cutMiddle(text, LONGEST) });
    if (node !== undefined && !atHome) linked.push(` at ${node}`);
  }
  return linked.filter((part) => part !== '');
}

/** Checkers speak of processes, which in a page are clients. */
function clients(text: string): string {
  return cutMiddle(text, LONGEST)
    .replace(/\bProcess (?=\d)/g, 'Client ')
    .replace(/\bprocess (?=\d)/g, 'client ');
}
