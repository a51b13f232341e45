import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { destroys } from '../../src/core/faults/kinds.ts';
import { type FileRanges, LATE_LOSS } from '../../src/core/faults/storage/disk-event.ts';

/** The files that the error of a crash names, and that lost unsynced changes on its node before the event `first`. */
export function damagedFilesNamedBy(
  { error, first }: { readonly error: string; readonly first: number },
  history: History,
): { node: string; file: string }[] {
  const node = history.node(first);
  if (node === undefined) return [];
  const files = new Set<string>();
  for (let i = 0; i < first; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const f = history.fName(i);
    if ((f !== LATE_LOSS && !destroys(f, 'unsynced')) || targetOf(history, i) !== node) continue;
    const { lost = [] } = (history.value(i) ?? {}) as { readonly lost?: readonly FileRanges[] };
    for (const { file } of lost) files.add(file);
  }
  return [...files].filter((file) => namesFile(error, file)).map((file) => ({ node, file }));
}

function targetOf(history: History, i: number): string | undefined {
  const call = history.pair[i]!;
  return call < 0 ? history.node(i) : (history.value(call) as { readonly node?: string } | null)?.node;
}

/**
 * Whether an error has the words of a file's name, such as "node ID" for `node-id`. A single word such as `version`
 * is too common, so it must be the end of a path.
 */
function namesFile(error: string, file: string): boolean {
  const words = file.slice(file.lastIndexOf('/') + 1).match(/[a-z\d]+/gi) ?? [];
  if (words.length === 0) return false;
  const start = words.length === 1 ? '/' : '\\b';
  return new RegExp(`${start}${words.join('[ ._-]+')}(?![/.-]?\\w)`, 'i').test(error);
}
