import type { Answer, Operation } from '../shared/state-machine.ts';

/** The change that an update makes, or null if it changes nothing. */
export type Change = { readonly key: string; readonly value: unknown } | null;

/** Computes an operation's response and change, without applying the change. Only the primary calls this. */
export function execute(
  registers: ReadonlyMap<string, unknown>,
  { f, key, value }: Operation,
): { readonly answer: Answer; readonly change: Change } {
  const name = String(key);
  const current = registers.get(name) ?? null;
  if (f === 'read') return { answer: { type: 'ok', value: current }, change: null };
  if (f === 'write') return { answer: { type: 'ok', value }, change: { key: name, value } };
  if (f !== 'cas') return { answer: { type: 'fail', error: 'unsupported' }, change: null };
  const [from, to] = value as readonly [unknown, unknown];
  if (current !== from) return { answer: { type: 'fail', error: 'mismatch' }, change: null };
  return { answer: { type: 'ok', value }, change: { key: name, value: to } };
}
