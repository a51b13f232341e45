import { existsSync } from 'node:fs';
import { type Document, isMap, isScalar, isSeq, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';
import * as z from 'zod';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { readText } from '../../../core/spec/file/read-text.ts';
import { readYaml } from '../../../core/spec/file/yaml-file.ts';

const FILE_DESCRIPTION = 'known-findings file';

const ID = /^[\da-f]{8}$/;
const id = z.string().regex(ID, 'expected the ID of a finding, eight hexadecimal digits');

const entrySchema = z.strictObject({
  id,
  /** The system that has the finding. An entry without a subject applies to every campaign. */
  subject: z.string().optional(),
  /** A description for the reader. It has no effect. */
  finding: z.string().optional(),
  reason: z.string().optional(),
  link: z.string().optional(),
  /** Further IDs that stand for the same finding. */
  also: z.array(id).readonly().optional(),
});

const fileSchema = z.strictObject({
  findings: z
    .array(entrySchema.refine(({ reason, link }) => reason || link, 'give it a reason or a link'))
    .nullish(),
});

/** An entry of a known-findings file. */
export type KnownFinding = z.output<typeof entrySchema>;

const HEADER = `# Findings that do not fail \`momus campaign --known\`. Give each a reason or a link, and delete it once it is fixed.
findings:
`;

/** Reads a known-findings file. Throws a `UsageError` with a line for each mistake. */
export function readKnownFindings(file: string): readonly KnownFinding[] {
  const { data, locate } = readYaml(fileSchema, withQuotedIds(readText(file, FILE_DESCRIPTION)), file);
  const findings = data.findings ?? [];
  const repeated = findings.findIndex(({ id }, i) => findings.findIndex((other) => other.id === id) < i);
  if (repeated >= 0)
    throw new UsageError(
      `${locate(['findings', repeated, 'id'])}: ${findings[repeated]!.id} is listed twice`,
    );
  return findings;
}

/** Quotes the IDs in the file's text, because YAML would read an ID such as `01234567` or `1234e567` as a number. */
function withQuotedIds(text: string): string {
  return text.replace(/^([\s-]*(?:id:|also:|-)\s*)([^#\n]*)/gm, (_, key: string, value: string) =>
    /^[\s\da-f,[\]"']*$/.test(value)
      ? key + value.replace(/(?<![\w"'])[\da-f]{8}(?![\w"'])/g, '"$&"')
      : key + value,
  );
}

/** Returns the file's text with these entries added. An existing entry only gains IDs in `also`. Comments are preserved. */
export function withKnownFindings(file: string, entries: readonly KnownFinding[]): string {
  const text = existsSync(file) ? withQuotedIds(readText(file, FILE_DESCRIPTION)) : '';
  const document: Document = parseDocument(text.trim() === '' ? HEADER : text);
  if (!isSeq(document.get('findings'))) document.set('findings', document.createNode([]));
  const list = document.get('findings') as YAMLSeq;
  list.flow = false;
  for (const { also = [], ...entry } of entries) {
    let node = list.items.find((item): item is YAMLMap => isMap(item) && item.get('id') === entry.id);
    if (node === undefined) list.add((node = document.createNode(entry) as YAMLMap));
    const listed = node.get('also');
    const existingIds = isSeq(listed)
      ? listed.items.map((item) => String(isScalar(item) ? item.value : item))
      : [];
    if (also.some((other) => !existingIds.includes(other)))
      node.set('also', document.createNode([...new Set([...existingIds, ...also])], { flow: true }));
  }
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
