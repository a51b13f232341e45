import { FAULT_KINDS, findFaultDeclaration } from './kinds.ts';

/** The report label of each fault kind. `scripts/build-page.mjs` inlines this table, so report pages need not bundle `KINDS`. */
export const FAULT_LABELS: Readonly<Record<string, string>> = Object.fromEntries(
  FAULT_KINDS.flatMap((kind) => {
    const label = findFaultDeclaration(kind)?.label;
    return label === undefined ? [] : [[kind, label]];
  }),
);
