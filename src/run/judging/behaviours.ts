import { stripVTControlCharacters } from 'node:util';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { mix, nameHash, textHash } from '../../core/coverage/feature-hash.ts';
import type { Logs } from '../../store/run-folder.ts';

/** The most behaviours that a run reports. */
export const MAX_BEHAVIOURS = 5_000;

/** The most errors that a run reports. */
export const MAX_ERRORS = 500;

/** The words of dates, and hexadecimal numbers that happen to have no digit. */
const VARYING =
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[a-f]+|[A-F]+)\b/g;

/** Only the start of a log line says which statement printed it. */
const LINE_START = 200;

/** The rest of a client's error tends to list the members of the cluster, or other data. */
const OPENING_WORDS = /^\W*(?:\w+\W*){0,8}/;

const PROBLEM =
  /\b(?:err|error|fatal|panic\w*|crit|critical|bug|assert\w*|corrupt\w*|inconsisten\w+|unexpected\w*|invalid|fail(?:ed|s|ure)?|cannot|unable)\b|Exception\b/i;

/** A behaviour that is an error: a log line that reports a problem, or the error of a client's operation. Plain JSON data. */
export interface SeenError {
  readonly hash: number;
  readonly source: 'server' | 'client';
  /** The log file or the operation of its first occurrence, and the start of the message. */
  readonly text: string;
}

export interface Behaviours {
  readonly behaviours: readonly number[];
  readonly errors: readonly SeenError[];
}

/** Hashes what servers did in a run: each kind of log message, each client error, and each outcome of each kind of event. Numbers are ignored. */
export function behavioursOf(history: History, logs: Logs = {}): Behaviours {
  const hashOf = (text: string) => textHash(text.slice(0, LINE_START).replace(VARYING, ''));
  const behaviours = new Set<number>();
  const errors: SeenError[] = [];
  const add = (hash: number, source: SeenError['source'], line: string, origin: string) => {
    if (behaviours.has(hash) || behaviours.size >= MAX_BEHAVIOURS) return;
    behaviours.add(hash);
    const text = stripVTControlCharacters(line.slice(0, 2 * LINE_START)).trim();
    if (errors.length < MAX_ERRORS && (source === 'client' || PROBLEM.test(text)))
      errors.push({ hash, source, text: `${origin}: ${text}` });
  };
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] === INVOKE) continue;
    const error = history.error(i);
    const hash = hashOf(error ?? '');
    behaviours.add(mix(mix(nameHash(history.fName(i)), history.type[i]!), hash));
    if (error && history.process[i] !== NEMESIS)
      add(
        mix(hashOf(error.match(OPENING_WORDS)![0]), 1),
        'client',
        error,
        [history.fName(i), history.node(i) ?? []].flat().join(' at '),
      );
  }
  for (const [file, log] of Object.entries(logs))
    for (const line of log.split('\n')) add(hashOf(line), 'server', line, file);
  return { behaviours: [...behaviours].slice(0, MAX_BEHAVIOURS), errors };
}
