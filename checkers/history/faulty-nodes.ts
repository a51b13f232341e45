import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { findFaultDeclaration } from '../../src/core/faults/kinds.ts';

/** The nodes that the nemesis ever made Byzantine or otherwise faulty. All other nodes are honest. */
export function faultyNodes(history: History): Set<string> {
  const out = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INVOKE) continue;
    if (!findFaultDeclaration(history.fName(i))?.isFaulty) continue;
    const value = history.value(i);
    if (typeof value === 'object' && value !== null && 'node' in value) out.add(String(value.node));
  }
  return out;
}

/** The nodes that were killed permanently. */
export function permanentlyKilled(history: History): Set<string> {
  const out = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    const node = permanentlyKilledNode(history, i);
    if (node !== undefined) out.add(node);
  }
  return out;
}

/** If event `i` invokes a permanent kill, returns its node. */
export function permanentlyKilledNode(history: History, i: number): string | undefined {
  if (history.process[i] !== NEMESIS || history.type[i] !== INVOKE) return undefined;
  if (history.fName(i) !== 'process/kill') return undefined;
  const value = history.value(i) as { readonly node?: unknown; readonly forever?: unknown } | null;
  return value?.forever === true ? String(value.node) : undefined;
}
