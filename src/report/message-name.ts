import { firstWordsOf, sqlOf, sqlResponseName } from '../core/protocols/naming-registry.ts';
import { readablePart } from '../core/text/readable-part.ts';

/** Names a message after its type or its first words. Returns '' if it has neither. */
export function messageName(content: unknown): string {
  if (typeof content === 'string') return textName(content);
  if (typeof content !== 'object' || content === null || ArrayBuffer.isView(content)) return '';
  const { kind, type, f, flag, text, bytes } = content as Readonly<Record<string, unknown>>;
  const name = [kind, type, f, flag].find((word) => typeof word === 'string');
  if (typeof name === 'string') return name;
  if (typeof text === 'string') return typeof bytes === 'number' ? packetName(text) : textName(text);
  // Some systems wrap their messages: { group: 2, message: { type: 'accept' } }.
  for (const inner of Object.values(content)) {
    const wrapped = typeof inner === 'object' ? messageName(inner) : '';
    if (wrapped !== '') return wrapped;
  }
  return '';
}

/** Adds the field `sql` to the content of a packet that has an SQL statement. */
export function withStatement(content: unknown): unknown {
  const { text, bytes } = (content ?? {}) as Readonly<Record<string, unknown>>;
  const sql =
    typeof text === 'string' && typeof bytes === 'number' ? sqlOf(Buffer.from(text, 'latin1')) : undefined;
  return sql === undefined ? content : { ...(content as object), sql };
}

const MAX_NAME_LENGTH = 24;

/** Names a packet after its first bytes, which are given in Latin-1. All packets of unknown binary protocols get the same name. */
function packetName(data: string): string {
  const bytes = Buffer.from(data, 'latin1');
  const sql = sqlOf(bytes) ?? sqlResponseName(bytes);
  if (sql !== undefined) return textName(sql);
  const text = /^[ -~]*HTTP\/\d/.test(data) ? data : readablePart(bytes);
  return text === null ? 'binary data' : textName(text);
}

/** The first words of a text message: `POST /deposits`, `200 OK`, `SET x 1`. */
function textName(text: string): string {
  // Remove control characters.
  const plain = firstWordsOf(text)
    .replace(/[^\x20-\uffff]+/g, ' ')
    .trim();
  return plain.length > MAX_NAME_LENGTH ? `${plain.slice(0, MAX_NAME_LENGTH - 1)}…` : plain;
}
