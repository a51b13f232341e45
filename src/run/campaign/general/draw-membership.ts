import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { type MemberRules, minMembersOf } from '../../../core/world/member-rules.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { SystemModel } from '../../../core/world/system-model.ts';

export interface MembershipDraw {
  readonly random: RandomStream;
  readonly nodes: number;
  /** The measured failover time. */
  readonly failover: Nanos;
  /** The deployment's `members`. */
  readonly changes: MemberRules;
  /** Except for routine changes, the nemesis makes its own partitions, at the steps of a change. */
  readonly style: 'routine' | 'splits' | 'quorums';
  /** The system's model. Default: one that permits partitions. */
  readonly model?: SystemModel | undefined;
}

/** Draws the membership changes of a run of 12 to 24 failover times. Returns no nemesis if the cluster cannot spare a node. */
export function drawMembership({
  random,
  nodes,
  failover,
  changes,
  model,
  style,
}: MembershipDraw): NemesisSpec[] {
  const spare = nodes - minMembersOf(changes, nodes);
  if (spare < 1) return [];
  const routine = ['replace', ...(nodes >= 3 ? ['rolling'] : []), ...(spare >= 2 ? ['shrink'] : [])];
  const partitions = style !== 'routine' && nodes >= 3 && model?.network !== 'reliable';
  const aimed = style === 'quorums' ? [style] : ['split', 'isolated-leader'];
  // A run has only a few episodes, so it concentrates on two kinds.
  const kinds = partitions ? aimed : random.shuffle(routine).slice(0, 2);
  const failovers = (least: number, most: number) =>
    `${Math.ceil((failover * (least + random.float() * (most - least))) / MILLISECOND)}ms`;
  const parameters = {
    kinds,
    removed: changes.keepsRunning === false ? 'stopped' : random.pick(['running', 'stopped+running']),
    overlap: changes.overlapping === true && (style === 'quorums' || random.chance(2 / 3)),
    interval: partitions ? failovers(1 / 2, 1) : failovers(1, 2),
    // The majority needs time to elect a leader, and then to serve clients.
    duration: partitions ? failovers(2, 3) : failovers(1, 3),
  };
  return [{ name: 'membership', parameters }];
}
