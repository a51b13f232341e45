import { FAULT_KINDS, faultCalled } from './kinds.ts';

/** Names of faults in reports, by their kinds. Pages hold these alone and not all declarations: `scripts/build-page.mjs` puts the finished table there. */
export const FAULT_LABELS: Readonly<Record<string, string>> = Object.fromEntries(
  FAULT_KINDS.flatMap((kind) => {
    const label = faultCalled(kind)?.label;
    return label === undefined ? [] : [[kind, label]];
  }),
);
