// Describes MongoDB commands as calls.

import type { Document } from 'bson';
import { maskGenerated } from '../../world/sites.ts';
import { ANYTHING, type Call, type CallResult } from '../call.ts';
import { plain } from './wire.ts';

/** Commands that manage the connection, sessions, users or the server. Several of them carry passwords. */
const NOT_CALL =
  /^(hello|ismaster|ping|sasl\w+|authenticate|getnonce|logout|(start|end|refresh|kill)Sessions?|killCursors|buildinfo|(get|set)Parameter|getLog|getLastError|getCmdLineOpts|(connection|server)Status|hostInfo|whatsmyuri|listDatabases|replSet\w+|(create|update|drop)User|_\w+)$/i;
const READ =
  /^(find|count|distinct|aggregate|getMore|listIndexes|collStats|listCollections|dbStats|explain)$/;
const WRITE = /^(insert|update|delete|findAndModify|create|drop|createIndexes|dropIndexes|collMod)$/i;

/** Fields that drivers add to commands. */
const ENVELOPE =
  /^(\$.*|lsid|txnNumber|autocommit|startTransaction|(read|write)Concern|api[A-Z]\w+|maxTimeMS|cursor|ordered|batchSize|singleBatch|recoveryToken|comment)$/;

const MAX_TEXT = 500;

/** The name of a command, which is its first field. */
export function nameOf(command: Document): string {
  return Object.keys(command)[0] ?? '';
}

/** Whether a command uses the data of an application. The database `local` has the replication log. */
export function isCall(command: Document): boolean {
  return !NOT_CALL.test(nameOf(command)) && command.$db !== 'local' && command.$db !== 'config';
}

/** Describes a command as if it were outside a transaction. */
export function callOf(command: Document): Call {
  const name = nameOf(command);
  const target = name === 'getMore' ? command.collection : command[name];
  const collection = typeof target === 'string' ? target : undefined;
  const fields = Object.entries(command)
    .slice(1)
    .filter(([field]) => !ENVELOPE.test(field) && field !== 'collection');
  const body = plain(Object.fromEntries(fields)) as Document;
  // The main argument needs no name.
  const shown = fields.length === 1 && typeof fields[0]![1] === 'object' ? Object.values(body)[0] : body;
  const verb = (collection === undefined ? name : `${collection}.${name}`).replace(/\s/g, ' ');
  const describe = (prefix: string, value: unknown) =>
    truncated(fields.length === 0 ? prefix : `${prefix} ${JSON.stringify(value)}`);
  const own: string[] =
    name === 'bulkWrite'
      ? command.nsInfo.map(({ ns }: Document) => String(ns).replace(/^[^.]*\./, ''))
      : [collection ?? ANYTHING];
  const reads = new Set(name === 'insert' ? [] : own);
  const writes = new Set(READ.test(name) ? [] : WRITE.test(name) || name === 'bulkWrite' ? own : [ANYTHING]);
  if (writes.has(ANYTHING)) reads.add(ANYTHING);
  addStages(body.pipeline, reads, writes);
  return {
    text: describe(verb, shown),
    pattern: describe(maskGenerated(verb), shapeOf(shown)),
    reads: [...reads],
    writes: [...writes],
    locks: [],
    effect: writes.size > 0 ? 'write' : 'none',
  };
}

/** Adds the other collections that an aggregation pipeline uses, at any depth. */
function addStages(value: unknown, reads: Set<string>, writes: Set<string>): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [stage, argument] of Object.entries(value)) {
    const target = argument?.from ?? argument?.into ?? argument;
    const collection = typeof target === 'string' ? target : target?.coll;
    if (typeof collection === 'string' && /^\$(lookup|graphLookup|unionWith|merge)$/.test(stage))
      reads.add(collection);
    if (stage === '$out' || stage === '$merge')
      writes.add(typeof collection === 'string' ? collection : ANYTHING);
    addStages(argument, reads, writes);
  }
}

/** Replaces the values with `?`, and keeps one element of each shape in an array. */
function shapeOf(value: unknown): unknown {
  if (Array.isArray(value))
    return [...new Map(value.map(shapeOf).map((shape) => [JSON.stringify(shape), shape])).values()];
  if (typeof value !== 'object' || value === null) return '?';
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [
      /\d/.test(name) ? maskGenerated(name) : name,
      shapeOf(field),
    ]),
  );
}

function truncated(text: string): string {
  return text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT)}…` : text;
}

/** Summarizes a reply. */
export function resultOf(reply: Document): CallResult {
  const batch: Document[] | undefined = reply.cursor?.firstBatch ?? reply.cursor?.nextBatch ?? reply.values;
  const bulkError = reply.nErrors > 0 ? batch?.find(({ ok }) => !ok) : undefined;
  const failure = reply.ok ? (reply.writeErrors?.[0] ?? bulkError ?? reply.writeConcernError) : reply;
  const bulkCount =
    reply.nInserted === undefined
      ? undefined
      : reply.nInserted + reply.nMatched + reply.nUpserted + reply.nDeleted;
  const rows = Number(bulkCount ?? batch?.length ?? reply.n ?? reply.lastErrorObject?.n);
  return {
    ...(Number.isFinite(rows) && { rows }),
    ...(failure !== undefined && { error: truncated(`${failure.code} ${failure.errmsg}`) }),
  };
}
