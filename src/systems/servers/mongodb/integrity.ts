import { setTimeout as sleep } from 'node:timers/promises';
import type { IntegrityCheck, NodeLocation } from '../toolkit.ts';
import type { Document, Timestamp } from './bson.ts';
import { COLLECTIONS, DATABASE } from './collections.ts';
import { onServer } from './commands.ts';
import { dataSets, memberOn, nodesOf, type ReplicaSet, replicaSets, setsOn } from './topology.ts';

/** How many times the replicas are hashed while waiting for them to settle, and the pause between rounds in ms. */
const MAX_ROUNDS = 20;
const ROUND_DELAY = 500;

/** The hash of one member's documents, and its last applied oplog entry before and after all members were hashed. */
export interface ReplicaHash {
  readonly node: string;
  readonly hash: string;
  readonly before: bigint;
  readonly after: bigint;
}

/** MongoDB's built-in integrity checks, for the replica sets that hold the workload's documents. */
export function integrityOf(topology: string): Readonly<Record<string, IntegrityCheck>> {
  const sets = dataSets(topology);
  return {
    validate: {
      about: 'on every member, `validate` finds the collections and their indexes consistent',
      check: (nodes) =>
        violationsOf(sets.flatMap((set) => nodesOf(set, nodes).map((node) => validate(set, node)))),
    },
    'db-hash': {
      about: 'members that have applied the same oplog entries have the same `dbHash`',
      check: (nodes) => violationsOf(sets.map((set) => compareReplicas(set, nodesOf(set, nodes)))),
    },
  };
}

/** Whether each member on a node has applied every oplog entry that any of its peers had applied just before. */
export async function hasCaughtUp(
  topology: string,
  node: NodeLocation,
  nodes: readonly NodeLocation[],
): Promise<boolean> {
  for (const set of setsOn(node, replicaSets(topology))) {
    const appliedBy = async (member: NodeLocation): Promise<bigint> =>
      lastApplied(await request(set, member, 'admin', { replSetGetStatus: 1 }));
    // A peer that does not respond fails its own check.
    const peers = await Promise.all(nodesOf(set, nodes).map((peer) => appliedBy(peer).catch(() => 0n)));
    const applied = await appliedBy(node);
    if (peers.some((entry) => entry > applied)) return false;
  }
  return true;
}

/** Compares hashes. They are comparable only if all members stayed at the same oplog entry while they were hashed. */
export function compareHashes(replicas: readonly ReplicaHash[]): 'equal' | 'different' | 'incomparable' {
  if (new Set(replicas.flatMap(({ before, after }) => [before, after])).size !== 1) return 'incomparable';
  return new Set(replicas.map(({ hash }) => hash)).size === 1 ? 'equal' : 'different';
}

/** Joins the violations that several checks found. A check's error is rethrown only if no check found a violation. */
export async function violationsOf(checks: readonly Promise<string | null>[]): Promise<string | null> {
  const results = await Promise.allSettled(checks);
  const violations = results.flatMap((result) =>
    result.status === 'fulfilled' && result.value !== null ? [result.value] : [],
  );
  if (violations.length > 0) return violations.join('; ');
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  return null;
}

async function validate(set: ReplicaSet, node: NodeLocation): Promise<string | null> {
  for (const collection of COLLECTIONS) {
    const { valid, errors } = await request(set, node, DATABASE, { validate: collection, full: true });
    if (valid === false)
      return `collection ${collection} of ${set.name} on ${node.id} is invalid: ${String(errors)}`;
  }
  return null;
}

async function compareReplicas(set: ReplicaSet, nodes: readonly NodeLocation[]): Promise<string | null> {
  let hasDiffered = false;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const replicas = await hashesOf(set, nodes);
    const result = compareHashes(replicas);
    if (result === 'equal') return null;
    // A write is visible an instant before it counts as applied, so a difference must be seen twice.
    if (result === 'different' && hasDiffered) {
      const hashes = replicas.map(({ node, hash }) => `${node} has ${hash}`).join(', ');
      return `the members of ${set.name} hold different documents at the same oplog entry: ${hashes}`;
    }
    hasDiffered ||= result === 'different';
    await sleep(ROUND_DELAY);
  }
  throw new Error(`the members of ${set.name} did not settle at the same oplog entry`);
}

async function hashesOf(set: ReplicaSet, nodes: readonly NodeLocation[]): Promise<ReplicaHash[]> {
  const onAll = (database: string, command: Document): Promise<Document[]> =>
    Promise.all(nodes.map((node) => request(set, node, database, command)));
  const before = await onAll('admin', { replSetGetStatus: 1 });
  const hashes = await onAll(DATABASE, { dbHash: 1, collections: COLLECTIONS });
  const after = await onAll('admin', { replSetGetStatus: 1 });
  return nodes.map(({ id }, i) => ({
    node: id,
    hash: String(hashes[i]!.md5),
    before: lastApplied(before[i]!),
    after: lastApplied(after[i]!),
  }));
}

function lastApplied({ optimes }: Document): bigint {
  return (optimes as { readonly appliedOpTime: { readonly ts: Timestamp } }).appliedOpTime.ts.value;
}

/** Runs a command on one member, which may be a secondary. */
function request(
  set: ReplicaSet,
  node: NodeLocation,
  database: string,
  command: Document,
): Promise<Document> {
  const withReadPreference = { ...command, $readPreference: { mode: 'primaryPreferred' } };
  return onServer(memberOn(node, set), (run) => run(database, withReadPreference));
}
