import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../histories/history.ts';
import { formatValue } from '../history/describe.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { type Change, type ChangeLog, changeEvidence, describeChange } from './change-log.ts';
import { writesMadeBy } from './writes.ts';

/** A statement that a response makes about the state of one key at one revision. Undefined fields make no claim. */
export interface Claim {
  readonly key: string;
  readonly revision: number;
  readonly exists?: boolean | undefined;
  readonly value?: unknown;
  readonly modified?: number | undefined;
  readonly notModified?: number | undefined;
  readonly version?: number | undefined;
}

/** A write with an unknown outcome, which no watch has reported. */
interface Unseen {
  readonly op: Operation;
  readonly key: string;
  readonly value: unknown;
  /** The write's revision, which is known if a watch has reported another write of its batch. */
  readonly revision: number | undefined;
}

/** The state of each key at each revision, as far as the changes and the writes with unknown outcomes determine it. */
export class KeyStates {
  private readonly log: ChangeLog;
  private readonly unseen: ReadonlyMap<string, readonly Unseen[]>;
  /** The version after a change, where it is certain. */
  private readonly versions = new Map<Change, number>();

  constructor(log: ChangeLog, operations: readonly Operation[]) {
    this.log = log;
    const unseen = operations
      .filter(({ outcome }) => outcome === 'info')
      .flatMap((op) => {
        const revision = log.revisionOfWriter(op);
        return writesMadeBy(op).map(([key, value]): Unseen => ({ op, key, value, revision }));
      })
      .filter(
        ({ key, revision }) => revision === undefined || log.upTo(revision, key)?.revision !== revision,
      );
    this.unseen = groupBy(unseen, ({ key }) => key);
    for (const key of log.keys) {
      let version: number | undefined = 0;
      let since = 0;
      for (const change of log.of(key)) {
        if (this.unseenIn(key, since, change.revision - 1, change.witness).length > 0) version = undefined;
        if (change.value === null) version = 0;
        else if (version !== undefined) version++;
        if (version !== undefined) this.versions.set(change, version);
        since = change.revision;
      }
    }
  }

  /** Whether the claim of an operation can be true. */
  allows(claim: Claim, op: Operation): boolean {
    const { key, revision, modified, notModified, version } = claim;
    const last = this.log.upTo(revision, key);
    const value = last?.value ?? null;
    const lastModified = value === null ? 0 : last!.revision;
    const lastVersion = last === undefined ? 0 : this.versions.get(last);
    if (
      fits(claim, value) &&
      (modified ?? lastModified) === lastModified &&
      notModified !== lastModified &&
      (version === undefined || (lastVersion ?? version) === version)
    )
      return true;
    const since = last?.revision ?? 0;
    return this.unseenIn(key, since, revision, op).some((write) => {
      if (!fits(claim, write.value)) return false;
      if (write.value === null) return !modified && !version && notModified !== 0;
      return (
        modified === undefined ||
        (modified > since && modified <= revision && this.log.hasGap(modified - 1, modified))
      );
    });
  }

  /** The reason why a claim is false, with the events that show it. */
  refutation(history: History, claim: Claim): { readonly events: number[]; readonly words: Phrase } {
    const last = this.log.upTo(claim.revision, claim.key);
    if (last === undefined) return { events: [], words: phrase`that key had not been written by then.` };
    const known = claim.version === undefined ? undefined : this.versions.get(last);
    const version = known === undefined || known === claim.version ? '' : `, which created version ${known}`;
    return {
      events: [last.witness.event],
      words: phrase`the key's last change up to then was ${describeChange(last)}${version}. ${changeEvidence(history, last)}`,
    };
  }

  /** The unseen writes that may have changed a key after `from`, up to `to`. Each needs a revision with an unknown change. */
  private unseenIn(key: string, from: number, to: number, before: Operation): Unseen[] {
    const writes = this.unseen.get(key);
    if (writes === undefined || !this.log.hasGap(from, to)) return [];
    return writes.filter(
      ({ op, revision }) =>
        op.begin < before.end && (revision === undefined || (revision > from && revision <= to)),
    );
  }
}

/** Describes a claim: `"k1" had the value 7 (modified at revision 5) at revision 9` */
export function describeClaim({
  key,
  revision,
  exists,
  value,
  modified,
  notModified,
  version,
}: Claim): string {
  const at = `at revision ${revision}, ${formatValue(key)}`;
  if (exists === false || value === null || (value === undefined && modified === 0))
    return `${at} was absent`;
  if (value !== undefined) {
    const details = [
      ...(modified === undefined ? [] : [`modified at revision ${modified}`]),
      ...(version === undefined ? [] : [`version ${version}`]),
    ];
    return `${at} had the value ${formatValue(value)}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
  }
  if (modified !== undefined) return `${at} had last been modified at revision ${modified}`;
  return notModified
    ? `${at} had last been modified at a revision other than ${notModified}`
    : `${at} existed`;
}

function fits(claim: Claim, value: unknown): boolean {
  return (
    claim.exists !== (value === null) && (claim.value === undefined || isDeepStrictEqual(claim.value, value))
  );
}
