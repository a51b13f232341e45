import type { Run } from './run.ts';

type MicroOperation = readonly [f: string, key: unknown, value?: unknown];

/** A key longer than this is omitted from labels if all operations use the same key. */
const MAX_KEY_LENGTH = 16;

/** The only key in the list, if it is long. Undefined if it is short or there are several. */
export function longKey([key, ...more]: readonly string[]): string | undefined {
  return key !== undefined && more.length === 0 && key.length > MAX_KEY_LENGTH ? key : undefined;
}

/** Describes an invocation: `write x0 7`, `append x 1, r y`. A transaction is reduced to its accesses to `focusKeys`, if it has any. */
export function asked(run: Run, op: number, focusKeys: readonly string[] = []): string {
  const f = run.header.functions[run.op.f[op]!]!;
  const value = parsed(run.value(op, 'asked'));
  if (isTransaction(value)) return transaction(run, op, value, focusKeys);
  const argument =
    value === null ? '' : f === 'cas' && Array.isArray(value) ? value.map(short).join(' → ') : short(value);
  const key = run.keyOf(op);
  return [f, longKey(focusKeys) === key ? '' : key, argument].filter((word) => word !== '').join(' ');
}

function transaction(
  run: Run,
  op: number,
  value: readonly MicroOperation[],
  focusKeys: readonly string[],
): string {
  const answer = parsed(run.value(op, 'answered'));
  const microOps = run.op.outcome[op] === 0 && isTransaction(answer) ? answer : value;
  const relevant = microOps.filter(([, key]) => focusKeys.length === 0 || focusKeys.includes(String(key)));
  const descriptions = (relevant.length === 0 ? microOps : relevant).map(([name, key, what]) => {
    const isRead = name === 'r' || name === 'read';
    const found = isRead ? (what == null ? '' : ` = ${short(what)}`) : ` ${short(what)}`;
    return `${name} ${key}${found}`;
  });
  const more = relevant.length > 0 && relevant.length < microOps.length ? ', …' : '';
  return `${[...new Set(descriptions)].join(', ')}${more}`;
}

/** Describes a completion. It is `ok` if the result adds no information. */
export function answered(run: Run, op: number): string {
  const error = run.value(op, 'error');
  if (run.op.took[op] === 0) return 'never answered';
  if (run.op.outcome[op] === 1) return `failed${error && `: ${error}`}`;
  if (run.op.outcome[op] === 2) return `unknown${error && `: ${error}`}`;
  const [invocation, answer] = [run.value(op, 'asked'), run.value(op, 'answered')];
  if (invocation === answer || answer === '' || isTransaction(parsed(invocation)))
    return invocation === '' ? short(parsed(answer)) : 'ok';
  return short(parsed(answer));
}

/** Formats a value compactly. */
export function short(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value) && value.length > 6)
    return `[${value.slice(0, 2).map(short).join(' ')} … ${value.slice(-2).map(short).join(' ')}]`;
  if (Array.isArray(value)) return `[${value.map(short).join(' ')}]`;
  return typeof value === 'string' ? value : JSON.stringify(value).replaceAll('"', '').replaceAll(',', ', ');
}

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
