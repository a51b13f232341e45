import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import { mix, nameHash, textHash } from '../../core/coverage/feature-hash.ts';
import type { Logs } from '../../store/run-folder.ts';

/** The most behaviours that a run reports. */
export const MAX_BEHAVIOURS = 5_000;

/** The words of dates, and hexadecimal numbers that happen to have no digit. */
const VARYING =
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[a-f]+|[A-F]+)\b/g;

/** Only the start of a log line says which statement printed it. */
const LINE_START = 200;

/** Hashes what servers did in a run: each kind of log message, and each outcome of each kind of event. Numbers are ignored. */
export function behavioursOf(history: History, logs: Logs = {}): number[] {
  const hashOf = (text: string) => textHash(text.slice(0, LINE_START).replace(VARYING, ''));
  const behaviours = new Set<number>();
  for (let i = 0; i < history.length; i++)
    if (history.type[i] !== INVOKE)
      behaviours.add(mix(mix(nameHash(history.fName(i)), history.type[i]!), hashOf(history.error(i) ?? '')));
  for (const log of Object.values(logs)) for (const line of log.split('\n')) behaviours.add(hashOf(line));
  return [...behaviours].slice(0, MAX_BEHAVIOURS);
}
