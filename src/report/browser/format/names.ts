import { FAULT_LABELS } from '../../../core/faults/labels.ts';

/** Label of a fault, `partition` for `network/cut`; kinds that other tools recorded are their own. */
export function faultName(kind: string): string {
  return Object.hasOwn(FAULT_LABELS, kind) ? FAULT_LABELS[kind]! : kind;
}

/** Why one operation comes before another, as a verb; Adya's letters are for those who know them. */
export const REASONS: Readonly<Record<string, string>> = {
  rw: 'did not see',
  wr: 'was read by',
  ww: 'was overwritten by',
  process: 'same client, then',
  realtime: 'was over before',
  causal: 'led to',
};
