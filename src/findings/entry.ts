import { existsSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { type Document, isMap, isSeq, parseDocument, visit, type YAMLMap, type YAMLSeq } from 'yaml';
import * as z from 'zod';
import { UsageError } from '../core/errors/usage-error.ts';
import { readText } from '../core/spec/file/read-text.ts';
import { ONLY_STRINGS, readYaml } from '../core/spec/file/yaml-file.ts';
import { COMMON_CLASSES, classOf } from './fault-classes.ts';
import { DAMAGE } from './fault-names.ts';
import { describedAnomaly, TRAITS } from './traits.ts';

const FILE_DESCRIPTION = 'known-findings file';

const ID = /^[\da-f]{8}$/;
const id = z.string().regex(ID, 'expected the ID of a finding, eight hexadecimal digits');

/** A field without a value, such as `link:`, counts as absent. */
const optional = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess((value) => value ?? undefined, schema.optional()).optional();

/** A single value counts as a list. */
const listOf = (item: z.ZodString) =>
  optional(z.preprocess((value) => (typeof value === 'string' ? [value] : value), z.array(item).readonly()));

const entrySchema = z.strictObject({
  id,
  /** The system that has the finding. An entry without a subject applies to every campaign. */
  subject: optional(z.string()),
  /** A description for the reader. */
  finding: optional(z.string()),
  reason: optional(z.string()),
  link: optional(z.string()),
  /** The class of faults and the names of the drawn settings that the finding needs. Both are part of its ID. */
  needs: optional(z.enum([...new Set([...COMMON_CLASSES, ...DAMAGE.map(classOf)])])),
  settings: listOf(z.string()),
  /** The anomaly kinds, top frames, errors and test files that were triaged. Any other value under this ID is new. */
  kinds: listOf(z.string()),
  frames: listOf(z.string()),
  errors: listOf(z.string()),
  /** For `--interleave`: the paths that differed from a serial run, and the routes during which a service crashed. */
  differences: listOf(z.string()),
  requests: listOf(z.string()),
  /** In the file, these paths are relative to the file. In memory, they are relative to the working directory. */
  tests: listOf(z.string()),
  /** Releases up to 0.9.0 listed the IDs of the finding's consequences. */
  also: listOf(id),
});

const fileSchema = z.strictObject({
  findings: z
    .array(entrySchema.refine(({ reason, link }) => reason || link, 'give it a reason or a link'))
    .nullish(),
});

/** An entry of a known-findings file. */
export type KnownFinding = z.output<typeof entrySchema>;

/** The reason of an entry that `--update-known` has added. */
export const UNTRIAGED = 'not triaged yet';

const HEADER = `# Findings that do not fail a test or a campaign with \`--known\`. Give each a reason or a link, and delete it once it is fixed.
findings:
`;

/** Reads a known-findings file. Throws a `UsageError` with a line for each mistake. */
export function readKnownFindings(file: string): readonly KnownFinding[] {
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

/** A relative path with forward slashes, which is the same on every platform. */
export function pathFrom(directory: string, path: string): string {
  return relative(directory, path).replaceAll(sep, '/');
}

/**
 * Returns the file's text with these entries added, and the IDs of the entries that have changed. The lists of an existing entry gain
 * values, and the rest of the file is preserved.
 */
export function withKnownFindings(
  file: string,
  entries: readonly KnownFinding[],
): { text: string; changed: Set<string> } {
  const text = existsSync(file) ? readText(file, FILE_DESCRIPTION) : '';
  const document: Document = parseDocument(text.trim() === '' ? HEADER : text, ONLY_STRINGS);
  if (!isSeq(document.get('findings'))) document.set('findings', document.createNode([]));
  const list = document.get('findings') as YAMLSeq;
  list.flow = false;
  const nodes = new Map(list.items.filter((item) => isMap(item)).map((item) => [item.get('id'), item]));
  const changed = new Set<string>();
  for (const { kinds, frames, errors, differences, requests, tests, ...fields } of entries) {
    let node = nodes.get(fields.id);
    const before = JSON.stringify(node);
    if (node === undefined) {
      list.add((node = document.createNode(fields) as YAMLMap));
      if (fields.settings !== undefined)
        node.set('settings', document.createNode(fields.settings, { flow: true }));
    }
    const existing = entrySchema.parse(node.toJS(document));
    if (existing.needs === undefined && fields.needs !== undefined) node.set('needs', fields.needs);
    if (existing.reason === UNTRIAGED && fields.reason !== undefined) node.set('reason', fields.reason);
    if (existing.link === undefined && fields.link !== undefined) node.set('link', fields.link);
    const described = existing.kinds === undefined ? describedAnomaly(existing.finding) : undefined;
    const added = {
      kinds: kinds && described !== undefined ? [described, ...kinds] : kinds,
      frames,
      errors,
      differences,
      requests,
      tests: tests?.map((path) => pathFrom(dirname(file), path)),
    };
    for (const name of TRAITS) {
      const listed = existing[name] ?? [];
      const values = [...new Set([...listed, ...(added[name] ?? [])])];
      const flow = name === 'kinds' || name === 'tests';
      if (values.some((value) => !listed.includes(value)))
        node.set(name, document.createNode(values, { flow }));
    }
    if (JSON.stringify(node) !== before) changed.add(fields.id);
  }
  quoteNumericIds(document);
  return { text: document.toString({ lineWidth: 0, flowCollectionPadding: false }), changed };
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
