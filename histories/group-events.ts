import type { History } from './history.ts';

/** The event whose value lists the groups of a system with roles. It is recorded when healing begins. */
export const GROUPS = 'cluster/groups';

/** A shard, a replica set, or all nodes of a role that has one group. */
export interface RecordedGroup {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly hasClients: boolean;
  readonly storesData: boolean;
}

/** The groups of a history's system. Empty if it has no roles. */
export function groupsOf(history: History): readonly RecordedGroup[] {
  const code = history.fCode(GROUPS);
  const index = code < 0 ? -1 : history.f.lastIndexOf(code);
  const value = index < 0 ? undefined : history.value(index);
  return Array.isArray(value) ? value.filter((group) => Array.isArray(group?.nodes)) : [];
}
