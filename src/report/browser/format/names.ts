import { FAULT_LABELS } from '../../../core/faults/labels.ts';

/** The label of a fault kind: `partition` for `network/cut`. Kinds from other tools are shown unchanged. */
export function faultName(kind: string): string {
  return Object.hasOwn(FAULT_LABELS, kind) ? FAULT_LABELS[kind]! : kind;
}

/** A verb phrase for each kind of dependency edge, for readers who do not know Adya's abbreviations. */
export const REASONS: Readonly<Record<string, string>> = {
  rw: 'did not see',
  wr: 'was read by',
  ww: 'was overwritten by',
  process: 'same client, then',
  realtime: 'completed before',
  causal: 'led to',
};
