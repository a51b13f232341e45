import { FAULT_KINDS, type FaultKind, findFaultDeclaration } from './kinds.ts';

const repaired: Partial<Record<FaultKind, FaultKind[]>> = {};
for (const kind of FAULT_KINDS) {
  const repair = findFaultDeclaration(kind)?.repair;
  if (repair) (repaired[repair] ??= []).push(kind);
}

/** Maps each repair to the fault kinds that it ends. */
export const REPAIRS: Readonly<Partial<Record<FaultKind, readonly FaultKind[]>>> = repaired;
