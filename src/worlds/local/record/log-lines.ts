import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Happening } from '../../../core/world/happening.ts';

/** Lines of one file that are taken; of more, the last ones. */
const MOST = 20_000;
/** Characters of a line that are kept. */
const LONGEST = 2_000;

/** The log lines of a node's servers, each at the time that it says; `began`: when the run did, ms since 1970. */
export function logLines(folder: string, node: NodeId, began: number): Happening[] {
  return filesIn(join(folder, 'logs', node)).flatMap((file) => {
    let time = 0;
    const lines = readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line !== '');
    return lines.slice(-MOST).map((line): Happening => {
      // A line without a time belongs to the one before it.
      time = timeIn(line, began) ?? time;
      const level = /\b(ERROR|FATAL|PANIC|panic|fatal)\b/.test(line) ? 'error' : 'log';
      return { time, what: 'console', node, level, text: line.slice(0, LONGEST) };
    });
  });
}

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  } catch {
    return [];
  }
}

/** `2026-12-18T18:48:01.123Z`, `2026/12/18 18:48:01.123456`, `2026-12-18 20:13:36,998`, `2026-12-18 18:48:01.123 UTC`. */
const DATED = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)[.,]?(\d*)\s?(Z|UTC|[+-]\d\d:?\d\d)?/;
/** `18 Dec 2026 18:48:01.123`, as Redis writes it. */
const NAMED = /(\d\d) ([A-Z][a-z]{2}) (\d{4}) (\d\d:\d\d:\d\d)\.?(\d*)/;

/** Time since the run began, ns, never before that; undefined where the line has none. */
function timeIn(line: string, began: number): number | undefined {
  const dated = DATED.exec(line);
  const named = dated === null ? NAMED.exec(line) : null;
  const [date, clock, fraction = '', zone = ''] =
    dated !== null
      ? [`${dated[1]}-${dated[2]}-${dated[3]}`, dated[4], dated[5], dated[6]]
      : named !== null
        ? [`${named[1]} ${named[2]} ${named[3]}`, named[4], named[5]]
        : [];
  if (date === undefined) return undefined;
  // Without a zone it is that of this machine.
  const time = Date.parse(
    dated === null ? `${date} ${clock}` : `${date}T${clock}${zone === 'UTC' ? 'Z' : zone}`,
  );
  if (Number.isNaN(time)) return undefined;
  return Math.max(0, Math.round((time - began + Number(`0.${fraction || 0}`) * 1e3) * 1e6));
}
