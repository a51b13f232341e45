// Reads and updates a known-findings file.

import { existsSync, lstatSync, mkdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isSeq,
  type Node,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import * as z from 'zod';
import { UsageError } from '../../core/errors/usage-error.ts';
import { pathFrom } from '../../core/runtime/path-from.ts';
import { readText } from '../../core/spec/file/read-text.ts';
import { ONLY_STRINGS, readYaml } from '../../core/spec/file/yaml-file.ts';
import { type Entry, entrySchema, ID } from '../../findings/entry.ts';
import { writeAtomically } from '../../store/atomic-write.ts';
import { type FileLock, lockFile } from '../../store/file-lock.ts';
import { withWriteErrors } from '../reports/report-file.ts';

const FILE_DESCRIPTION = 'known-findings file';

const HEADER = `# Findings that do not fail a test or a campaign with \`--known\`. Give each a reason or a link, and delete it once it is fixed.
findings:
`;

/** The lists whose values are short enough to share a line. */
const INLINE = ['settings', 'files', 'kinds', 'tests', 'lost'];

/** How long to wait for another command's update, and how often to try, in ms. */
const LOCK = { timeout: 30_000, interval: 20 };

const fileSchema = z.strictObject({
  findings: z
    .array(entrySchema.refine(({ reason, link }) => reason || link, 'give it a reason or a link'))
    .nullish(),
});

/** Reads a known-findings file. Throws a `UsageError` with a line for each mistake. */
export function readKnownFindings(file: string): readonly Entry[] {
  const { data, locate } = readYaml(fileSchema, readText(file, FILE_DESCRIPTION), file, ONLY_STRINGS);
  const ids = new Set<string>();
  return (data.findings ?? []).map((entry, i) => {
    if (ids.has(entry.id))
      throw new UsageError(`${locate(['findings', i, 'id'])}: ${entry.id} is listed twice`);
    ids.add(entry.id);
    const tests = entry.tests?.map((path) => pathFrom('.', resolve(dirname(file), path)));
    return tests === undefined ? entry : { ...entry, tests };
  });
}

/** Changes an entry, or makes a new one. */
export interface Update {
  readonly id: string;
  apply(existing: Entry | undefined): Entry;
}

/** Applies updates to the file that `flag` names, while no other command does. Returns the IDs of the entries that have changed. */
export async function updateKnownFile(
  file: string,
  updates: readonly Update[],
  flag: string,
): Promise<Set<string>> {
  const target = withWriteErrors(flag, file, () => targetOf(file));
  const deadline = performance.now() + LOCK.timeout;
  let lock: FileLock | undefined;
  while ((lock = withWriteErrors(flag, file, () => lockFile(`${target}.lock`, ''))) === undefined) {
    if (performance.now() > deadline)
      throw new UsageError(`${flag}: ${file}: another command is updating it`);
    await setTimeout(LOCK.interval);
  }
  try {
    const { text, changed } = withUpdates(file, updates);
    const mode = statSync(target, { throwIfNoEntry: false })?.mode;
    if (changed.size > 0 || mode === undefined)
      withWriteErrors(flag, file, () => writeAtomically(target, text, mode));
    return changed;
  } finally {
    lock.release();
  }
}

/** Follows symbolic links, also to a file that does not exist yet, and creates the directory. */
function targetOf(file: string): string {
  if (statSync(file, { throwIfNoEntry: false })) return realpathSync(file);
  mkdirSync(dirname(file), { recursive: true });
  const isLink = lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  return isLink ? targetOf(resolve(realpathSync(dirname(file)), readlinkSync(file))) : file;
}

/** Returns the file's text after the updates. Only the fields that have changed are rewritten. */
function withUpdates(file: string, updates: readonly Update[]): { text: string; changed: Set<string> } {
  const text = existsSync(file) ? readText(file, FILE_DESCRIPTION) : '';
  const entries = new Map((text === '' ? [] : readKnownFindings(file)).map((entry) => [entry.id, entry]));
  const document: Document = parseDocument(text.trim() === '' ? HEADER : text, ONLY_STRINGS);
  const list = listIn(document);
  const nodes = new Map(list.items.filter((item) => isMap(item)).map((item) => [item.get('id'), item]));
  const changed = new Set<string>();
  for (const { id, apply } of updates) {
    const [before, entry] = [entries.get(id), apply(entries.get(id))];
    const node = nodes.getOrInsertComputed(id, () => document.createNode({}) as YAMLMap);
    if (before === undefined) list.add(node);
    entries.set(id, entry);
    for (const [name, value] of Object.entries(entry)) {
      if (isDeepStrictEqual(value, before?.[name as keyof Entry])) continue;
      const stored = name === 'tests' ? entry.tests!.map((path) => pathFrom(dirname(file), path)) : value;
      const previous = node.get(name, true);
      if (stored === undefined) node.delete(name);
      else if (
        isSeq(previous) &&
        isDeepStrictEqual(previous.toJSON(), stored.slice(0, previous.items.length))
      )
        for (const item of stored.slice(previous.items.length)) previous.add(item);
      else
        node.set(
          name,
          withCommentsOf(previous, document.createNode(stored, { flow: INLINE.includes(name) })),
        );
      changed.add(id);
    }
  }
  quoteNumericIds(document);
  // The library would indent the comments in a list, such as an entry that is commented out.
  const comments = new Set(text.match(/^#.*/gm));
  const lines = document.toString({ lineWidth: 0, flowCollectionPadding: false }).split('\n');
  return {
    text: lines.map((line) => (comments.has(line.trimStart()) ? line.trimStart() : line)).join('\n'),
    changed,
  };
}

/** The list of entries, in block style. It is created if the file has none. */
function listIn(document: Document): YAMLSeq {
  if (!isMap(document.contents))
    document.contents = withCommentsOf(document.contents, document.createNode({}));
  const previous = document.get('findings', true);
  const list = isSeq(previous) ? previous : withCommentsOf(previous, document.createNode([]) as YAMLSeq);
  document.set('findings', list);
  list.flow = false;
  return list;
}

function withCommentsOf<Replacement extends Node>(previous: unknown, node: Replacement): Replacement {
  const comments = isNode(previous) ? [previous.commentBefore, previous.comment].filter(Boolean) : [];
  if (comments.length > 0)
    node[isCollection(node) && !node.flow ? 'commentBefore' : 'comment'] = comments.join('\n');
  return node;
}

/** Other YAML readers would take an ID such as `01234567` or `1234e567` for a number. */
function quoteNumericIds(document: Document): void {
  visit(document, {
    Scalar(_, scalar) {
      const value = String(scalar.value);
      if (ID.test(value) && /^\d+(e\d+)?$/.test(value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
}
