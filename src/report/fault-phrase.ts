import type { UnsyncedFate } from '../core/faults/fault.ts';
import { KINDS } from '../core/faults/kinds.ts';
import { REPAIRS } from '../core/faults/repair.ts';
import { counted } from '../core/text/counts.ts';
import { MILLISECOND } from '../core/world/nanos.ts';
import { own } from '../core/world/own.ts';
import { describeFault } from './fault-table.ts';

const LOSS_DESCRIPTIONS: Readonly<Record<UnsyncedFate, string>> = {
  lost: 'unsynced writes are lost',
  prefix: 'the latest unsynced writes are lost',
  torn: 'the latest unsynced writes are lost, and one is torn',
  subset: 'some unsynced writes are lost',
};

/** Formats the fields in a declared phrase. Other fields are shown as they are. */
const FIELD_TEXTS: Readonly<Record<string, (value: never) => string>> = {
  afterCalls: (calls?: number) =>
    calls === undefined ? '' : ` after ${counted(calls, 'more system call')} for files`,
  fate: (fate: UnsyncedFate) => LOSS_DESCRIPTIONS[fate],
  probability: (p: number) => `${Math.round(100 * p)} %`,
  share: (share?: number) => (share === undefined ? 'writes and syncs' : 'the syncs of some files'),
  fsync: (time: number) => `${time / MILLISECOND} ms`,
  version: (version: string) => version || "this machine's version",
};

/** Describes a nemesis operation with the phrase that its kind declares. */
export function faultInWords(kind: string, value: unknown): [where: string, what: string] {
  const fields = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (kind === 'heal') return ['', 'all faults end'];
  if (kind === 'network/heal' && fields.grudge === undefined) return ['', 'all partitions end'];
  const what = phraseOf(kind)?.replace(/\{(\w+)\}/g, (_, name: string) =>
    name === 'details'
      ? describeFault({ kind: own<readonly string[]>(REPAIRS, kind)?.[0] ?? kind, value })
      : (FIELD_TEXTS[name] ?? String)(fields[name] as never),
  );
  return [String(fields.node ?? ''), what ?? `${kind} ${describeFault({ kind, value })}`];
}

/** The declared phrase up to its first field: `is killed`. */
export function shortPhrase(kind: string): string {
  return phraseOf(kind)?.split('{')[0] ?? kind;
}

function phraseOf(kind: string): string | undefined {
  return own<{ readonly about: string; readonly phrase?: string }>(KINDS, kind)?.phrase;
}
