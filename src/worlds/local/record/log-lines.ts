import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Happening } from '../../../core/world/happening.ts';
import { logLevelOf } from '../../servers/log-level.ts';

/**
 * Reads the log lines of a node's servers, timed by their own timestamps. `began` is the start of the run in ms since
 * the epoch. If it is unknown, every line gets the time 0.
 */
export function logLines(folder: string, node: NodeId, began: number | undefined): Happening[] {
  return filesIn(join(folder, 'logs', node)).flatMap((file) => {
    let time = 0;
    const lines = readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line !== '');
    return lines.map((line): Happening => {
      // A line without a timestamp inherits that of the previous line.
      if (began !== undefined) time = timeIn(line, began) ?? time;
      return { time, what: 'console', node, level: logLevelOf(line), text: line };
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
const NUMERIC_TIMESTAMP =
  /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)[.,]?(\d*)\s?(Z|UTC|[+-]\d\d:?\d\d)?/;
/** `18 Dec 2026 18:48:01.123`, as Redis writes it. */
const REDIS_TIMESTAMP = /(\d\d) ([A-Z][a-z]{2}) (\d{4}) (\d\d:\d\d:\d\d)\.?(\d*)/;

/** Parses a line's timestamp into ns since the start of the run, clamped at 0. Returns undefined if there is none. */
function timeIn(line: string, began: number): number | undefined {
  const numeric = NUMERIC_TIMESTAMP.exec(line);
  const redis = numeric === null ? REDIS_TIMESTAMP.exec(line) : null;
  const [date, clock, fraction = '', zone = ''] =
    numeric !== null
      ? [`${numeric[1]}-${numeric[2]}-${numeric[3]}`, numeric[4], numeric[5], numeric[6]]
      : redis !== null
        ? [`${redis[1]} ${redis[2]} ${redis[3]}`, redis[4], redis[5]]
        : [];
  if (date === undefined) return undefined;
  // A timestamp without a zone is in local time.
  const time = Date.parse(
    numeric === null ? `${date} ${clock}` : `${date}T${clock}${zone === 'UTC' ? 'Z' : zone}`,
  );
  if (Number.isNaN(time)) return undefined;
  return Math.max(0, Math.round((time - began + Number(`0.${fraction || 0}`) * 1e3) * 1e6));
}
