import { foundRow, type Member, type Members, possibleVersions, type Selection } from './members.ts';
import type { ListStep, MemberStep, TransactionEvent } from './steps.ts';

/** The sentence that explains the lists of members in a counterexample. */
export const MEMBER_LISTS =
  ' The list of a member holds the writes to that row: a select reads the writes that explain its result.';

export interface MemberListOptions {
  /** Whether the absence of a row counts as a read. */
  readonly predicates: boolean;
  /** Whether the model makes all writes of a transaction visible at once. */
  readonly isAtomic: boolean;
}

type Read = readonly [member: Member, version: number];

/**
 * Returns a function that translates a micro-operation on members to those of `list-append`. Each member becomes the list of
 * its writes, such as `["insert", "delete"]`, and a select reads its version set (Adya 1999, section 3.1.2).
 */
export function memberTranslation(
  members: Members,
  events: readonly TransactionEvent[],
  options: MemberListOptions,
): (step: MemberStep, transaction: TransactionEvent) => ListStep[] {
  const reads = new Map<string, Read[]>();
  const seenChanged = new Set<number>();
  for (const { event, isAcknowledged, steps } of events)
    for (const [place, step] of steps.entries()) {
      if (!isAcknowledged || step[0] !== 'select') continue;
      const set = versionSet(members, { event, predicate: step[1], keys: new Set(step[2]) }, options);
      reads.set(`${event} ${place}`, set);
      for (const [{ key }, version] of set) if (version === 2) seenChanged.add(key);
    }

  return (step, { event, isAcknowledged, steps }) => {
    if (step[0] === 'insert') return step[2].map((_, i) => ['append', listOf(step[1] + i), 'insert']);
    if (step[0] === 'select')
      return (reads.get(`${event} ${steps.indexOf(step)}`) ?? []).map(([{ key, writes }, version]) => [
        'r',
        listOf(key),
        writes.slice(0, version).map(({ f }) => f),
      ]);
    const list = listOf(step[1]);
    const change: ListStep = ['append', list, step[0]];
    // An indeterminate transaction may have committed without finding the row.
    if (!isAcknowledged) return seenChanged.has(step[1]) ? [change] : [];
    if (foundRow(step)) return [['r', list, ['insert']], change];
    return options.predicates ? [['r', list, []]] : [];
  };
}

export function isMemberList(key: unknown): boolean {
  return typeof key === 'string';
}

function listOf(key: number): string {
  return `member ${key}`;
}

/**
 * The versions that a select has certainly read. A row may be absent because the select missed its insert, or saw its change. If
 * the select returned another row of the same insert, only the second is possible. Rows that remain ambiguous are left out.
 */
function versionSet(members: Members, selection: Selection, options: MemberListOptions): Read[] {
  const candidates = members.candidatesOf(selection.predicate);
  const isReturned = ({ key }: Member): boolean => selection.keys.has(key);
  const visible = new Set(options.isAtomic ? candidates.filter(isReturned).map(({ batch }) => batch) : []);
  return candidates.flatMap((member): Read[] => {
    if (!options.predicates && !isReturned(member)) return [];
    const versions = possibleVersions(member, selection);
    if (versions.length > 1 && visible.has(member.batch)) versions.shift();
    return versions.length === 1 ? [[member, versions[0]!]] : [];
  });
}
