// Finds the IDs and tokens that an operation has created, so that later requests can be sent with those of another run.

import { isRecord } from '../../../../../checkers/comparison/differences.ts';
import {
  generatedWordsIn,
  looksGenerated,
  ownIdsIn,
} from '../../../../../checkers/comparison/generated-values.ts';
import { isTooDeep } from '../../../../core/protocols/http/content.ts';
import {
  contentOf,
  type HttpMessage,
  isSafeMethod,
  methodOf,
  targetOf,
} from '../../../../core/protocols/http/reader.ts';
import type { RawRequest } from '../../../../core/world/interleaving.ts';

type Request = Pick<RawRequest, 'line' | 'headers' | 'body'>;

/** The generated values in a response, by their place in it. An integer ID comes with its collection, as in `orders/7`. With `takesAnyWord`, it also has the fields that hold one word, since a random ID may happen to look like a name. */
export function valuesIn(
  request: Request,
  response: HttpMessage,
  takesAnyWord = false,
): Record<string, string> {
  const content = response.size > response.body.length ? null : contentOf(response);
  const body = isTooDeep(content) ? null : content;
  const headers = response.headers.map(([name, value]) => [
    `${name.toLowerCase()} ${/^set-cookie$/i.test(name) ? value.split('=')[0] : ''}`,
    /^set-cookie$/i.test(name) ? value.split(';')[0]!.replace(/^[^=]*=/, '') : value,
  ]);
  const [id] = isSafeMethod(methodOf(request)) ? [] : ownIdsIn(body);
  const collection = /(?<![\w-])[\d_-]*([a-z][\w-]*)(?:\.\w+)?\/?$/i.exec(
    targetOf(request).split('?')[0]!,
  )?.[1];
  return {
    ...(takesAnyWord && wordsIn(body, '.body')),
    ...generatedValuesIn({ body, headers: Object.fromEntries(headers) }),
    ...(id !== undefined && collection !== undefined && { id: `${collection}/${id}` }),
  };
}

export function generatedValuesIn(
  value: unknown,
  path = '',
  into: Record<string, string> = {},
): Record<string, string> {
  if (typeof value === 'string')
    for (const [i, word] of generatedWordsIn(value).entries()) into[`${path}#${i}`] = word;
  else if (Array.isArray(value) || isRecord(value))
    for (const [key, field] of Object.entries(value)) generatedValuesIn(field, `${path}.${key}`, into);
  return into;
}

function wordsIn(value: unknown, path: string, into: Record<string, string> = {}): Record<string, string> {
  if (typeof value === 'string' && /^[\w-]+$/.test(value)) into[`${path}#0`] = value;
  else if (Array.isArray(value) || isRecord(value))
    for (const [key, field] of Object.entries(value)) wordsIn(field, `${path}.${key}`, into);
  return into;
}

/** Matches a created value, but not the start of a longer number. */
function patternOf(value: string): RegExp {
  return new RegExp(`${value.replace(/[$+.]/g, '\\$&')}(?!\\d)`, 'g');
}

export function contains(text: string, value: string): boolean {
  return text.includes(value) && patternOf(value).test(text);
}

/** Replaces values everywhere in a request, the longest first. */
export function withValues<R extends Request>(request: R, replacements: ReadonlyMap<string, string>): R {
  if (replacements.size === 0) return request;
  const values = [...replacements.keys()].sort((a, b) => b.length - a.length);
  const pattern = new RegExp(values.map((value) => patternOf(value).source).join('|'), 'g');
  const replace = (text: string) => text.replace(pattern, (value) => replacements.get(value)!);
  const headers = request.headers.map(([name, value]) => [name, replace(value)] as const);
  return { ...request, line: replace(request.line), headers, body: replace(request.body) };
}

/** Names a request without its variable parts, as in `POST /orders/:id/pay`. An RPC also has the name of its procedure. */
export function routeOf(request: Request): string {
  const [path = '', query = ''] = targetOf(request).split('?');
  const segments = path.split('/').map((segment) => {
    const [, stem = '', extension = ''] = /^(.*?)(\.[a-z]{2,4})?$/s.exec(segment)!;
    return /^\d+$/.test(stem) || looksGenerated(stem) ? `:id${extension}` : segment;
  });
  const procedure =
    /(?:^|&)action=(\w+)|"jsonrpc".*?"method": ?"([\w.]+)"|"query": ?"[^{"]*\{(?:\s|\\n)*(\w+)/.exec(
      `${query}&${request.body.slice(0, 2_000)}`,
    );
  return [methodOf(request), segments.join('/'), ...(procedure?.slice(1) ?? [])].filter(Boolean).join(' ');
}
