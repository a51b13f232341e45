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
  process: 'same process, then',
  realtime: 'completed before',
  causal: 'led to',
};

/** Formats a count with its noun, whose plural must end in `s`: `1,200 lines`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}
