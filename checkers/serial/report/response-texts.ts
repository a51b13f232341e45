import { shown } from '../../comparison/describe-difference.ts';
import type { Response } from '../outcome.ts';

const MAX_BODY = 300;

/** The terminal shows a response of this length in full. */
const SHORT_RESPONSE = 70;

/** Whether the terminal shows the whole response. */
export function isShort(response: Response): boolean {
  return responseText(response).length <= SHORT_RESPONSE;
}

/** A response in one line. A long body begins with its `differing` fields, so that they remain if the line is cut. */
export function responseText(response: Response, differing: readonly string[] = []): string {
  const { status, body = null, error } = response;
  if (error !== undefined) return error;
  const text = shown(
    differing.length === 0 || isShort(response) ? body : reordered(body, differing),
    MAX_BODY,
  );
  if (status === undefined) return text;
  return body === null ? String(status) : `${status} ${text}`;
}

function reordered(body: unknown, first: readonly string[]): unknown {
  if (body === null || typeof body !== 'object' || Array.isArray(body)) return body;
  const rankOf = (name: string) => Number(!first.includes(name));
  return Object.fromEntries(Object.entries(body).sort(([a], [b]) => rankOf(a) - rankOf(b)));
}
