import type { Decoded } from '../decoder.ts';
import { History } from '../history.ts';
import { FAIL, NEMESIS, OK } from '../op.ts';

/** Functions that return whether they took effect, each with the error to record if they did not. */
const REFUSALS: Readonly<Record<string, string>> = {
  cas: 'mismatch',
  acquire: 'taken',
  release: 'not held',
};

/** Turns `ok` completions with the result `false` into `fail`, since those calls returned but had no effect. */
export function withFalseAsFailure(read: Decoded): Decoded {
  const { history, warnings } = read;
  const { columns } = history;
  const reasons = columns.fNames.map((name) => REFUSALS[name]);
  if (reasons.every((reason) => reason === undefined)) return read;
  const type = columns.type.slice();
  const errors = new Map(columns.errors);
  const refused = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    const reason = reasons[columns.f[i]!];
    if (
      reason === undefined ||
      type[i] !== OK ||
      columns.process[i] === NEMESIS ||
      history.value(i) !== false
    )
      continue;
    type[i] = FAIL;
    errors.set(i, reason);
    refused.add(history.fName(i));
  }
  if (refused.size === 0) return read;
  const message = `each ${[...refused].join(' and ')} that returned false is treated as failed`;
  return {
    ...read,
    history: new History({ ...columns, type, errors }),
    warnings: [...warnings, { message }],
  };
}
