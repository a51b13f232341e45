// Names messages for faults at calls and for reports. Histories record the results of `requestName`, so changing them changes what a
// seed does. A protocol needs no entry here.

import { HTTP_NAMING } from './http/naming.ts';
import { MYSQL_NAMING } from './mysql/naming.ts';
import type { Naming } from './naming.ts';
import { POSTGRES_NAMING } from './postgres/naming.ts';
import { REDIS_NAMING } from './redis/naming.ts';

const NAMINGS: readonly Naming[] = [HTTP_NAMING, REDIS_NAMING, POSTGRES_NAMING, MYSQL_NAMING];

/** The number of bytes that are examined. */
const HEAD = 512;

/** The maximum length of a name. */
const MAX_NAME = 48;

/** Names a request, such as `POST /orders`, `COMMIT` or `LPUSH jobs`. Returns undefined for other protocols and for encrypted data. */
export function requestName(bytes: Uint8Array): string | undefined {
  const head = headOf(bytes);
  const name = firstName((naming) => naming.request?.(head)) ?? sqlOf(head);
  return name === undefined ? undefined : shortened(name);
}

/** The SQL statement in a request, on one line. It is cut off after `limit` bytes. */
export function sqlOf(bytes: Uint8Array, limit = HEAD): string | undefined {
  const head = headOf(bytes, limit);
  return firstName((naming) => naming.statement?.(head))
    ?.replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
}

/** Names the response to an SQL statement: `rows`, an error, or the completed command, such as `INSERT 0 1`. */
export function sqlResponseName(bytes: Uint8Array): string | undefined {
  const head = headOf(bytes);
  return firstName((naming) => naming.sqlResponse?.(head));
}

/** The first words of a text message, such as `POST /deposits`, `200 OK` or `SET x 1`. For other protocols, it is the first line. */
export function firstWordsOf(text: string): string {
  const [line = ''] = text.split(/\r?\n/, 1);
  return firstName((naming) => naming.words?.(line, text)) ?? line;
}

function firstName(nameBy: (naming: Naming) => string | undefined): string | undefined {
  for (const naming of NAMINGS) {
    const name = nameBy(naming);
    if (name !== undefined) return name;
  }
  return undefined;
}

function headOf({ buffer, byteOffset, byteLength }: Uint8Array, limit = HEAD): Buffer {
  return Buffer.from(buffer, byteOffset, Math.min(byteLength, limit));
}

function shortened(name: string): string {
  const characters = [...name];
  return characters.length > MAX_NAME ? `${characters.slice(0, MAX_NAME - 1).join('')}…` : name;
}
