import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters } from '../../../core/world/parameters.ts';

/** Parameters that both algorithms share. */
export const PARAMETERS = {
  traitors: {
    type: 'integer',
    default: 1,
    min: 1,
    max: 3,
    about: 'how many traitors the algorithm must tolerate: m in OM(m) and SM(m)',
  },
  round: {
    type: 'duration',
    default: 20 * MILLISECOND,
    about: 'the length of a round: messages sent at its start arrive by its end',
  },
} as const satisfies Parameters;

/** The number of relay rounds that follow the commander's round. */
export function relays(traitors: number, bugs: ReadonlySet<string>): number {
  // A traitor can equivocate in the last round, so m traitors require m + 1 rounds in total.
  return bugs.has('one-round-too-few') ? traitors - 1 : traitors;
}
