import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import {
  LINES_FILE,
  MESSAGES_FILE_VARIABLE,
  messageLine,
  OUTPUT_FILE_VARIABLE,
  PROGRAM_MARK,
} from '../../world/program-lines.ts';
import type { Message } from './messages.ts';

/** Sends a message to the test synchronously, so it arrives even if the program is killed right afterwards. */
export type Send = (message: Message) => void;

type Environment = Readonly<Record<string, string | undefined>>;

/** Maximum number of ancestor processes whose environment is read. */
const MAX_ANCESTORS = 32;

/**
 * Returns a channel to the test that started this process, directly or indirectly, or undefined if no test did. On Linux it
 * also searches the ancestors' environments, since a parent may have cleared the variables.
 */
export function channelToTest(): Send | undefined {
  const direct = channelIn(process.env);
  if (direct !== undefined || process.platform !== 'linux') return direct;
  if (existsSync(LINES_FILE)) return linesTo(LINES_FILE);
  for (const environment of inheritedEnvironments()) {
    const channel = channelIn(environment);
    if (channel !== undefined) return channel;
  }
  return undefined;
}

function channelIn({
  [MESSAGES_FILE_VARIABLE]: file,
  [PROGRAM_MARK]: program,
  [OUTPUT_FILE_VARIABLE]: lines,
}: Environment): Send | undefined {
  if (!file) return lines ? linesTo(lines) : undefined;
  // The leading newline ends any partial line left by a program that was killed while writing.
  return (what) =>
    appendFileSync(file, `\n${JSON.stringify({ program, at: Number(process.hrtime.bigint()), what })}\n`);
}

function linesTo(file: string): Send {
  return (message) => appendFileSync(file, `${messageLine(message)}\n`);
}

/** Yields the initial environments of this process and its ancestors, until one cannot be read. */
function* inheritedEnvironments(): Iterable<Environment> {
  try {
    for (let pid = 'self', depth = 0; pid !== '0' && depth < MAX_ANCESTORS; depth++) {
      const entries = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
      yield Object.fromEntries(
        entries.filter((entry) => entry.startsWith('MOMUS_')).map((entry) => entry.split(/=(.*)/s)),
      );
      pid = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0';
    }
  } catch {
    // The next ancestor belongs to another user, or has ended.
  }
}
