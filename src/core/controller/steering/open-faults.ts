import type { FaultKind } from '../../faults/fault.ts';
import { findFaultDeclaration } from '../../faults/kinds.ts';
import { REPAIRS } from '../../faults/repair.ts';
import type { Planned } from '../../generator/generator.ts';

/** Tracks the faults that nemeses have injected and not yet repaired. */
export class OpenFaults {
  private readonly open: { readonly kind: FaultKind; readonly node: unknown }[] = [];

  get any(): boolean {
    return this.open.length > 0;
  }

  /** Records a nemesis operation. Returns true for a fault and false for a repair. */
  note({ f, value }: Planned): boolean {
    const kind = f as FaultKind;
    const { node, forever } = (value ?? {}) as { readonly node?: unknown; readonly forever?: boolean };
    const repaired = REPAIRS[kind];
    if (repaired === undefined) {
      if (findFaultDeclaration(kind)?.repair && !forever) this.open.push({ kind, node });
      return true;
    }
    const at = this.open.findIndex((fault) => fault.node === node && repaired.includes(fault.kind));
    if (at >= 0) this.open.splice(at, 1);
    return false;
  }
}
