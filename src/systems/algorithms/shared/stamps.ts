import { fnv1a } from '../../../core/text/fnv1a.ts';
import { isLater, NEVER, type Timestamp } from './timestamp.ts';

/**
 * The timestamp of each key of a range, in an immutable Merkle tree (DeCandia et al. 2007, §4.7). Comparing two trees takes
 * time in proportion to their differences.
 */
export type Stamps = Leaf | Branch;

type Leaf = Readonly<Record<string, Timestamp>>;

/** The hash is the XOR of the hashes of all entries below the branch. Two more bits of a key's hash choose the child at each depth. */
type Branch = readonly [hash: number, children: readonly Stamps[]];

const LEAF_SIZE = 8;
const MAX_DEPTH = 16;
const EMPTY_BRANCH: Branch = [0, [{}, {}, {}, {}]];

/** Returns the tree with another timestamp for `key`. */
export function withStamp(stamps: Stamps, key: string, ts: Timestamp, depth = 0): Stamps {
  if (isBranch(stamps)) {
    const [hash, children] = stamps;
    const i = childIndex(key, depth);
    return [
      hash ^ hashOf(key, stampOf(stamps, key, depth)) ^ hashOf(key, ts),
      children.with(i, withStamp(children[i]!, key, ts, depth + 1)),
    ];
  }
  const leaf = { ...stamps, [key]: ts };
  const entries = Object.entries(leaf);
  if (entries.length <= LEAF_SIZE || depth === MAX_DEPTH) return leaf;
  return entries.reduce<Stamps>((branch, entry) => withStamp(branch, ...entry, depth), EMPTY_BRANCH);
}

/** The keys whose timestamps are later in `local` than in `remote`. */
export function laterKeys(local: Stamps, remote: Stamps, depth = 0): string[] {
  if (!isBranch(local))
    return Object.keys(local).filter((key) => isLater(local[key]!, stampOf(remote, key, depth)));
  if (isBranch(remote) && local[0] === remote[0]) return [];
  return local[1].flatMap((child, i) =>
    laterKeys(child, isBranch(remote) ? remote[1][i]! : remote, depth + 1),
  );
}

function stampOf(stamps: Stamps, key: string, depth: number): Timestamp {
  return isBranch(stamps)
    ? stampOf(stamps[1][childIndex(key, depth)]!, key, depth + 1)
    : (stamps[key] ?? NEVER);
}

function isBranch(stamps: Stamps): stamps is Branch {
  return Array.isArray(stamps);
}

function childIndex(key: string, depth: number): number {
  return (fnv1a(key) >>> (2 * depth)) & 3;
}

/** FNV-1a barely mixes its last characters, so the hashes of similar keys could cancel out in an XOR. A second pass prevents that. */
function hashOf(key: string, ts: Timestamp): number {
  return ts === NEVER ? 0 : fnv1a(String(fnv1a(`${ts.writer} ${ts.n} ${key}`)));
}
