import type { Document } from './bson.ts';
import { COLLECTIONS, collectionOf, DATABASE } from './collections.ts';
import { find, type Run } from './commands.ts';

/** Builds the command that inserts a key. */
export function insert(key: unknown, value: unknown): Document {
  return { insert: collectionOf(key), documents: [{ _id: key, value }] };
}

/** Builds the command that updates a key, if it exists and its document matches `condition`. */
export function update(key: unknown, change: Document, condition: Document = {}): Document {
  return { update: collectionOf(key), updates: [{ q: { _id: key, ...condition }, u: change }] };
}

/** Builds the command that updates a key, and creates it if necessary. */
export function upsert(key: unknown, change: Document): Document {
  return { update: collectionOf(key), updates: [{ q: { _id: key }, u: change, upsert: true }] };
}

/** Reads the value of a key, or null. `options` are further fields of the `find` command. */
export async function readKey(run: Run, key: unknown, options: Document = {}): Promise<unknown> {
  const [document] = await find(run, DATABASE, collectionOf(key), { filter: { _id: key }, ...options });
  return document?.value ?? null;
}

/** Reads the documents of all collections. */
export async function readAll(run: Run, options: Document = {}): Promise<Document[]> {
  const documents: Document[][] = [];
  for (const collection of COLLECTIONS) documents.push(await find(run, DATABASE, collection, options));
  return documents.flat();
}
