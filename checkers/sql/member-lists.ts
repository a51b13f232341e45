import type { History } from '../../histories/history.ts';
import { foundRow, type Member, type Members, possibleVersions, type Selection } from './members.ts';
import type { ListStep, MemberStep, TransactionEvent } from './steps.ts';

/** A row that a select did not return, either because it missed the row's insert or because it saw the row's change. */
export interface Ambiguity {
  /** The completion of the select's transaction. */
  readonly event: number;
  readonly member: Member;
  /** Whether it is more likely that the select saw the change. */
  readonly likelySawChange: boolean;
}

/** Assumes, for each of a subset of the ambiguities, whether the select saw the change. */
export type Assumptions = ReadonlyMap<Ambiguity, boolean>;

export interface MemberListOptions {
  /** Whether the absence of a row counts as a read. */
  readonly predicates: boolean;
  readonly assumptions?: Assumptions | undefined;
}

/** A row in the version set of a select (Adya 1999, section 3.1.2). */
interface Read {
  readonly member: Member;
  readonly isReturned: boolean;
  /** `before-update`: the update that moves the row into the group had not happened, and the insert may or may not have. */
  readonly version: number | 'before-update' | Ambiguity;
}

/** Translates micro-operations on members to those of `list-append`. Each member becomes the list of its writes, such as `["insert", "delete"]`. */
export class MemberLists {
  readonly ambiguities: Ambiguity[] = [];
  /** Version set of each select, keyed by its event and its index in the transaction. */
  private readonly reads = new Map<string, Read[]>();

  /** `isAtomic`: whether the model makes all writes of a transaction visible at once. */
  constructor(history: History, members: Members, events: readonly TransactionEvent[], isAtomic: boolean) {
    for (const { event, isAcknowledged, steps } of events)
      for (const [place, step] of steps.entries()) {
        if (!isAcknowledged || step[0] !== 'select') continue;
        const selection = { event, predicate: step[1], keys: new Set(step[2]) };
        const reads = versionSet(members, selection, history.pair[event]!, isAtomic);
        this.reads.set(`${event} ${place}`, reads);
        for (const { version } of reads) if (typeof version === 'object') this.ambiguities.push(version);
      }
  }

  /** Returns a function that translates the micro-operation at a given index of its transaction. */
  translation({
    predicates,
    assumptions,
  }: MemberListOptions): (step: MemberStep, transaction: TransactionEvent, place: number) => ListStep[] {
    const versionOf = ({ isReturned, version }: Read): number | 'before-update' | undefined => {
      if (!predicates && !isReturned) return undefined;
      if (typeof version !== 'object') return version;
      const sawChange = assumptions?.get(version);
      return sawChange === undefined ? undefined : sawChange ? 2 : 0;
    };
    const [seenChanged, seenUnchanged] = [new Set<number>(), new Set<number>()];
    for (const reads of this.reads.values())
      for (const read of reads) {
        if (versionOf(read) === 2) seenChanged.add(read.member.key);
        if (versionOf(read) === 'before-update') seenUnchanged.add(read.member.key);
      }

    return (step, { event, isAcknowledged }, place) => {
      if (step[0] === 'insert') return step[2].map((_, i) => ['append', listOf(step[1] + i), 'insert']);
      if (step[0] === 'select')
        return (this.reads.get(`${event} ${place}`) ?? []).flatMap((read): ListStep[] => {
          const [{ key, writes }, version] = [read.member, versionOf(read)];
          if (version === undefined) return [];
          if (version === 'before-update') return [['r', updatesOf(key), []]];
          return [['r', listOf(key), writes.slice(0, version).map(({ f }) => f)]];
        });
      const list = listOf(step[1]);
      const change: ListStep[] = [['append', list, step[0]]];
      if (seenUnchanged.has(step[1])) change.push(['append', updatesOf(step[1]), step[0]]);
      // An indeterminate transaction may have committed without finding the row.
      if (!isAcknowledged) return seenChanged.has(step[1]) ? change : [];
      if (foundRow(step)) return [['r', list, ['insert']], ...change];
      return predicates ? [['r', list, []]] : [];
    };
  }
}

export function listOf(key: number): string {
  return `member ${key}`;
}

/** A list without the insert. A read of it gives an anti-dependency on the update, and no dependency on the insert. */
function updatesOf(key: number): string {
  return `updates of member ${key}`;
}

/** Under an atomic model, each row whose version is certain shows whether the select saw the statement that inserted it. */
function versionSet(members: Members, selection: Selection, began: number, isAtomic: boolean): Read[] {
  const candidates = members
    .candidatesOf(selection.predicate)
    .map((member) => ({ member, versions: possibleVersions(member, selection) }));
  const sawInsert = new Map<number, boolean>();
  for (const { member, versions } of isAtomic ? candidates : [])
    if (versions.length === 1) sawInsert.set(member.batch, sawInsert.get(member.batch) || versions[0]! > 0);
  return candidates.map(({ member, versions }): Read => {
    const read = { member, isReturned: selection.keys.has(member.key) };
    const saw = sawInsert.get(member.batch);
    if (versions.length === 1 || saw === false) return { ...read, version: versions[0]! };
    if (saw) return { ...read, version: versions[1]! };
    if (versions[1] === 1) return { ...read, version: 'before-update' };
    const [insert] = member.writes;
    const likelySawChange = !insert!.hadNoEffect && insert!.event < began;
    return { ...read, version: { event: selection.event, member, likelySawChange } };
  });
}
