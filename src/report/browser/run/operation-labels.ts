// Formats client operations as short labels for the HTML report. `op` is a row index into the columns of `run.op`. An
// operation's 'asked' value is the argument of its invocation, and its 'answered' value is the result of its
// completion.

import type { Run } from './run.ts';

/** One read or write within a transaction, such as `['append', 'x', 1]`. `f` is the function name. */
type MicroOperation = readonly [f: string, key: unknown, value?: unknown];

/** A key longer than this is omitted from labels if all operations use the same key. */
const MAX_KEY_LENGTH = 16;

/** The only key in the list, if it is long. Undefined if it is short or there are several. */
export function longKey([key, ...otherKeys]: readonly string[]): string | undefined {
  return key !== undefined && otherKeys.length === 0 && key.length > MAX_KEY_LENGTH ? key : undefined;
}

/**
 * Describes an invocation: `write x0 7`, `append x 1, r y`. If a transaction accesses any of `focusKeys`, its other
 * accesses are omitted.
 */
export function invocationLabel(run: Run, op: number, focusKeys: readonly string[] = []): string {
  const f = run.header.functions[run.op.f[op]!]!;
  const value = parsed(run.value(op, 'asked'));
  if (isTransaction(value)) return describeTransaction(run, op, value, focusKeys);
  const argument =
    value === null ? '' : f === 'cas' && Array.isArray(value) ? value.map(short).join(' → ') : short(value);
  const key = run.keyOf(op);
  return [f, longKey(focusKeys) === key ? '' : key, argument].filter((word) => word !== '').join(' ');
}

function describeTransaction(
  run: Run,
  op: number,
  value: readonly MicroOperation[],
  focusKeys: readonly string[],
): string {
  const result = parsed(run.value(op, 'answered'));
  // If the transaction succeeded (outcome 0), show its result, which includes the values that it read.
  const microOps = run.op.outcome[op] === 0 && isTransaction(result) ? result : value;
  const focusedOps = microOps.filter(([, key]) => focusKeys.length === 0 || focusKeys.includes(String(key)));
  const descriptions = (focusedOps.length === 0 ? microOps : focusedOps).map(([name, key, microValue]) => {
    const isRead = name === 'r' || name === 'read';
    const valueText = isRead
      ? microValue == null
        ? ''
        : ` = ${short(microValue)}`
      : ` ${short(microValue)}`;
    return `${name} ${key}${valueText}`;
  });
  const ellipsis = focusedOps.length > 0 && focusedOps.length < microOps.length ? ', …' : '';
  return `${[...new Set(descriptions)].join(', ')}${ellipsis}`;
}

/**
 * Describes a completion by its result or error. Returns `ok` if the result adds nothing to the invocation's label.
 */
export function completionLabel(run: Run, op: number): string {
  const error = run.value(op, 'error');
  // `took` is 0 if the operation never completed. Outcome 1 is a failure, and outcome 2 is indeterminate.
  if (run.op.took[op] === 0) return 'never answered';
  if (run.op.outcome[op] === 1) return `failed${error && `: ${error}`}`;
  if (run.op.outcome[op] === 2) return `unknown${error && `: ${error}`}`;
  const [invocation, result] = [run.value(op, 'asked'), run.value(op, 'answered')];
  if (invocation === result || result === '' || isTransaction(parsed(invocation)))
    return invocation === '' ? short(parsed(result)) : 'ok';
  return short(parsed(result));
}

/** Formats a value compactly. */
export function short(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value) && value.length > 6)
    return `[${value.slice(0, 2).map(short).join(' ')} … ${value.slice(-2).map(short).join(' ')}]`;
  if (Array.isArray(value)) return `[${value.map(short).join(' ')}]`;
  return typeof value === 'string' ? value : JSON.stringify(value).replaceAll('"', '').replaceAll(',', ', ');
}

/** Formats a JSON value of the report without omissions, with spaces at which it can wrap. */
export function complete(json: string): string {
  return json.replace(/("(?:[^"\\]|\\.)*")|[,:]/g, (match, quoted?: string) => quoted ?? `${match} `);
}

/** Parses a JSON value of the report. An empty string encodes null. */
export function parsed(json: string): unknown {
  return json === '' ? null : JSON.parse(json);
}

function isTransaction(value: unknown): value is readonly MicroOperation[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((part) => Array.isArray(part) && part.length >= 2 && typeof part[0] === 'string')
  );
}
