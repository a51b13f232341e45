import { readablePart } from '../core/text/readable-part.ts';

/** The name of a message by its type or its first words; empty where it has none. */
export function messageName(content: unknown): string {
  if (typeof content === 'string') return textName(content);
  if (typeof content !== 'object' || content === null || ArrayBuffer.isView(content)) return '';
  const { kind, type, f, flag, text, bytes } = content as Readonly<Record<string, unknown>>;
  const name = [kind, type, f, flag].find((word) => typeof word === 'string');
  if (typeof name === 'string') return name;
  if (typeof text === 'string') return typeof bytes === 'number' ? packetName(text) : textName(text);
  // Some wrap what they say: { group: 2, message: { type: 'accept' } }.
  for (const inner of Object.values(content)) {
    const wrapped = typeof inner === 'object' ? messageName(inner) : '';
    if (wrapped !== '') return wrapped;
  }
  return '';
}

const LONGEST = 24;

/** The name of a packet by its first bytes, given in Latin-1. Binary packets share one name. */
function packetName(data: string): string {
  const text = /^[ -~]*HTTP\/\d/.test(data) ? data : readablePart(Buffer.from(data, 'latin1'));
  return text === null ? 'binary data' : textName(text);
}

/** The first words of what travels as text: `POST /deposits`, `200 OK`, `SET x 1`. */
function textName(text: string): string {
  const [line = ''] = text.split(/\r?\n/, 1);
  const [, asked, answered] = /^(?:([A-Z]+ \S+) HTTP\/[\d.]+|HTTP\/[\d.]+ (.+))$/.exec(line) ?? [];
  const words = asked ?? answered ?? (/^\*\d+$/.test(line) ? redisCommand(text) : line);
  // What a terminal would not print has no place in a name.
  const plain = words.replace(/[^\x20-\uffff]+/g, ' ').trim();
  return plain.length > LONGEST ? `${plain.slice(0, LONGEST - 1)}…` : plain;
}

/** `SET x 1` of `*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$1\r\n1\r\n`. */
function redisCommand(text: string): string {
  return text
    .split('\r\n')
    .filter((part) => !/^[*$]\d+$/.test(part))
    .join(' ');
}
