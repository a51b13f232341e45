// Converts the body and the headers of a message to the values that `--interleave` compares.

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { DefaultTreeAdapterTypes } from 'parse5';
import { decodedBody, type HttpMessage, headerOf } from './reader.ts';

/** The most bytes of a body that `--interleave` sends again, or compares by their structure. */
export const MAX_BODY = 4 * 2 ** 20;

/** A value that is nested more deeply is compared as text. */
const MAX_DEPTH = 100;

/** The headers that describe the transport, a cache, a limiter or a session, and not the result. */
const INCIDENTAL_HEADER =
  /^(date|age|connection|keep-alive|transfer-encoding|content-(length|encoding)|location|set-cookie|vary|retry-after|server-timing)$|rate-?limit|(^|-)cache(-status|-hits?)?$|(response|process|run)-?time|replayed/;

let html: typeof import('parse5') | undefined;

export async function loadHtmlParser(): Promise<void> {
  html ??= await import('parse5');
}

/** Decodes a body to a JSON value, to the tree of an HTML page, to text, or to the size and the hash of other data. An empty body is null. */
export function comparableBody(message: HttpMessage): unknown {
  const { body, size, rest } = message;
  if (size === 0) return null;
  let bytes: Buffer = Buffer.from(body, 'latin1');
  if (size > body.length)
    return `${size} bytes, ${hashOf(bytes)}${rest?.copy().digest('hex').slice(0, 16) ?? ''}`;
  try {
    bytes = decodedBody(message);
  } catch {
    // The encoded bytes stand for a damaged body.
  }
  if (!isUtf8(bytes) || bytes.includes(0)) return `${bytes.length} bytes, ${hashOf(bytes)}`;
  const text = bytes.toString();
  if (/^\s*[[{"]/.test(text)) return jsonIn(text);
  const isPage = /html/i.test(headerOf(message, 'content-type') ?? '') && /^\s*</.test(text);
  return isPage ? treeOf(html!.parse(text), 0).html : text;
}

/** The headers that describe the result of a request, by their names in lower case. */
export function comparableHeaders({ headers }: HttpMessage): Record<string, string> {
  const values = new Map<string, string>();
  for (const [field, value] of headers) {
    const name = field.toLowerCase();
    if (!INCIDENTAL_HEADER.test(name))
      values.set(name, values.has(name) ? `${values.get(name)}, ${value}` : value);
  }
  return Object.fromEntries(values);
}

/** Whether a recursive function could overflow the stack on a value. */
export function isTooDeep(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth > MAX_DEPTH || Object.values(value).some((field) => isTooDeep(field, depth + 1));
}

export function jsonIn(text: string): unknown {
  try {
    // Integers beyond 2^53 become text, since they would otherwise be rounded.
    const exact = /\d{16}/.test(text)
      ? text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|-?[\d.]+(?:e[+-]?\d+)?/gi, quoteIfLarge)
      : text;
    const value: unknown = JSON.parse(exact);
    return isTooDeep(value) ? text : value;
  } catch {
    return text;
  }
}

function quoteIfLarge(token: string): string {
  return /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
}

function hashOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest('hex').slice(0, 16);
}

/** An element has its attributes as `@name`, its text as `#text`, and a list of children for each tag. Layout and comments are left out. */
function treeOf(node: DefaultTreeAdapterTypes.ParentNode, depth: number): Record<string, unknown> {
  if (depth > MAX_DEPTH / 2) return { '#text': html!.serialize(node) };
  const children = new Map<string, unknown[]>();
  const texts: string[] = [];
  for (const child of ('content' in node ? node.content : node).childNodes)
    if ('value' in child) texts.push(child.value);
    else if ('tagName' in child) {
      if (!children.has(child.tagName)) children.set(child.tagName, []);
      children.get(child.tagName)!.push(treeOf(child, depth + 1));
    }
  const text = texts.join(' ').replace(/\s+/g, ' ').trim();
  return Object.fromEntries([
    ...('attrs' in node ? node.attrs : []).map(({ name, value }) => [`@${name}`, value]),
    ...(text === '' ? [] : [['#text', text]]),
    ...children,
  ]);
}
