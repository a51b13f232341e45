import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Body } from '../entry.ts';
import { emptyLog, type Log, lastIndex, truncateFrom } from '../log.ts';
import { sealed, unsealed } from './checksum.ts';

/**
 * The log on disk: text lines `checksum synced kind ...`. `synced` is the file's durable length, in characters, when
 * the line was created. It lets recovery distinguish a torn tail, which was never acknowledged, from corruption.
 * (Damage to the very last batch looks like a torn tail: see Alagappan et al., Protocol-Aware Recovery, 2018.)
 * - `B index term count`: starts a rewritten log that follows the entry at `index` and has `count` more lines
 * - `T term vote`: the current term and vote (`-` for none)
 * - `E index term body`: an entry; it replaces the one at that index and all after it
 */
export interface LogFile {
  term: number;
  votedFor: NodeId | null;
  readonly log: Log;
}

/** Damage that no crash can explain. Votes or acknowledged entries may be lost, so the node must not rejoin. */
export class CorruptionError extends Error {
  override readonly name = 'CorruptionError';
}

/** A `T` record. `synced` is the file's durable length in characters. */
export function termRecord(synced: number, term: number, votedFor: NodeId | null): string {
  return record(synced, `T ${term} ${votedFor ?? '-'}`);
}

/** An `E` record. `synced` is the file's durable length in characters. */
export function entryRecord(synced: number, index: number, term: number, body: Body): string {
  return record(synced, `E ${index} ${term} ${textOf(body)}`);
}

/** Caches the JSON of entry bodies, which nodes share and write again at every log rewrite. */
const jsonCache = new WeakMap<Body, string>();

function textOf(body: Body): string {
  let text = jsonCache.get(body);
  if (text === undefined) jsonCache.set(body, (text = JSON.stringify(body)));
  return text;
}

function bodyOf(text: string): Body {
  const body = JSON.parse(text) as Body;
  jsonCache.set(body, text);
  return body;
}

/** Serializes a whole log as the contents of a new file. */
export function logFileText({ term, votedFor, log }: LogFile): string {
  let text = record(0, `B ${log.baseIndex} ${log.baseTerm} ${log.entries.length + 1}`);
  text += termRecord(0, term, votedFor);
  for (const entry of log.entries) text += entryRecord(0, entry.index, entry.term, entry.body);
  return text;
}

/** Parses a log file and drops a torn tail. Throws a `CorruptionError` if synced records are damaged. */
export function parseLogFile(text: string): LogFile {
  const file: LogFile = { term: 0, votedFor: null, log: emptyLog() };
  const lines = text.split('\n');
  let rewrittenLines = 0;
  let offset = 0;
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i]!;
    const isLast = i === lines.length - 1;
    if (isLast && line === '') break;
    const fields = isLast ? null : parseRecord(line);
    if (fields === null) {
      requireTornTail(lines, i, offset, rewrittenLines);
      break;
    }
    if (fields[1] === 'B') rewrittenLines = Number(fields[4]) + 1;
    replay(file, fields);
    offset += line.length + 1;
  }
  return file;
}

function record(synced: number, body: string): string {
  return `${sealed(`${synced} ${body}`)}\n`;
}

/** Splits a record into `synced`, the kind and up to three more fields (the last may contain spaces). Returns null if damaged. */
function parseRecord(line: string): string[] | null {
  const fields = unsealed(line)?.split(' ');
  if (fields === undefined) return null;
  return fields.length <= 5 ? fields : [...fields.slice(0, 4), fields.slice(4).join(' ')];
}

/**
 * Throws unless the unreadable line `badLine`, at `offset`, can be a torn tail, which means that nothing from there on
 * was synced. The first `rewrittenLines` lines come from a log rewrite, so they were always synced.
 */
function requireTornTail(
  lines: readonly string[],
  badLine: number,
  offset: number,
  rewrittenLines: number,
): void {
  // A damaged newline joins the next record to this line, so look for records inside it.
  const joined = [...lines[badLine]!.matchAll(/[0-9a-f]{8} \d+ [BTE] /g)].map(({ index }) =>
    lines[badLine]!.slice(index),
  );
  const later = [...joined, ...lines.slice(badLine + 1, -1)].map(parseRecord);
  const wasSynced = later.some((fields) => fields !== null && (Number(fields[0]) > offset || badLine === 0));
  if (wasSynced || badLine < rewrittenLines)
    throw new CorruptionError(
      `log, line ${badLine + 1}: damaged though it was synced; this node lost its promises`,
    );
}

function replay(file: LogFile, fields: readonly string[]): void {
  const { log } = file;
  const [, kind, first, second, third] = fields;
  switch (kind) {
    case 'B':
      log.baseIndex = Number(first);
      log.baseTerm = Number(second);
      break;
    case 'T':
      file.term = Number(first);
      file.votedFor = second === '-' ? null : second!;
      break;
    case 'E': {
      const index = Number(first);
      if (index > lastIndex(log) + 1)
        throw new CorruptionError(`log: entry ${index} follows ${lastIndex(log)}`);
      if (index <= lastIndex(log)) truncateFrom(log, index);
      log.entries.push({ index, term: Number(second), body: bodyOf(third!) });
      break;
    }
  }
}
