import type { Completion } from '../../../core/world/client.ts';
import { tokenTextOf } from './session-token.ts';

export interface Response extends Completion {
  readonly id?: number | undefined;
}

/** Parses a line of a client program. Returns a description of the problem if the line is not a response. */
export function parseResponse(line: string, nodes: readonly string[]): Response | string {
  if (!line.startsWith('{')) return 'that is not a JSON object; write logs to standard error';
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = JSON.parse(line);
  } catch {
    return 'that is invalid JSON; write each response as one line, and from one thread at a time';
  }
  // Many JSON libraries write an unset field as null or as an empty string.
  const { id = null, type, value, error, node } = fields;
  if (type !== 'ok' && type !== 'fail' && type !== 'info')
    return 'whose "type" is not "ok", "fail" or "info"';
  if (id !== null && typeof id !== 'number') return 'whose "id" is not a number';
  if (node && !nodes.includes(node as string)) return `whose "node" is none of ${nodes.join(', ')}`;
  return {
    id: id ?? undefined,
    type,
    ...(type === 'ok' && value !== undefined && { value }),
    ...(error ? { error: typeof error === 'string' ? error : JSON.stringify(error) } : {}),
    ...(node ? { node: node as string } : {}),
    ...((fields.session ?? '') !== '' && { session: tokenTextOf(line) }),
  };
}
