import { UsageError } from '../src/core/errors/usage-error.ts';
import type { NodeId } from '../src/core/faults/fault.ts';
import { minMembersOf } from '../src/core/world/member-rules.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { Splits } from './membership-splits.ts';
import type { NemesisOptions } from './nemesis.ts';
import { episodic } from './shared/episodes.ts';
import { isolate } from './shared/grudges.ts';
import { lasting, PACE } from './shared/pace.ts';
import type { Script } from './shared/script.ts';
import { drawTargets, feasibleChoices, nodesForTarget } from './shared/targets.ts';

const parameters = {
  kinds: {
    type: 'choices',
    of: ['replace', 'rolling', 'shrink', 'isolated-leader', 'split', 'quorums', 'abandon'],
    default: ['replace'],
    about:
      'remove the targets and add them again; replace every node in turn; shrink to the fewest members and grow again; ' +
      'isolate the leader and ask it to remove its peers; partition the cluster just after it has shrunk or grown; ' +
      'cut off in turn the old members after two replacements, a new node, and a leader that removes its peers; ' +
      'ask for one removal as the leader is cut off, and never repeat or undo it',
  },
  targets: {
    type: 'choices',
    of: ['one', 'leader', 'minority'],
    default: ['one', 'leader', 'minority'],
    about: 'which nodes `replace` removes',
  },
  removed: {
    type: 'choices',
    of: ['stopped', 'running'],
    default: ['stopped'],
    about: 'whether a removed server is stopped, or keeps running with its data if the system permits that',
  },
  overlap: {
    type: 'boolean',
    default: false as boolean,
    about: 'whether several changes may be pending at once, if the system permits that',
  },
  ...PACE,
} as const satisfies Parameters;

type Values = ParameterValues<typeof parameters>;

const isolates = ({ kinds }: Values): boolean =>
  kinds.some((kind) => ['isolated-leader', 'split', 'quorums', 'abandon'].includes(kind));

/**
 * Removes nodes from a running cluster and adds them again, as operators do when they replace machines. No node fails, so every
 * model permits it unless it partitions the cluster, but the system must support membership changes.
 */
export const membership = episodic({
  name: 'membership',
  about: 'removes nodes from the cluster and adds them again',
  parameters,
  scope: 'group',
  permits: (values) => (isolates(values) ? { ...BENIGN, network: 'fair-loss' } : BENIGN),
  uses: (values) => [
    'members/leave',
    'members/join',
    ...(isolates(values) ? (['network/cut', 'network/heal'] as const) : []),
  ],
  episodes(options, values) {
    const { nodes, aim = nodes, random, memberRules = {} } = options;
    if (options.group?.mayChangeMembers === false)
      throw new UsageError('nemesis membership: needs a role with members: true');
    const { minMembers = 0, keepsRunning = true } = memberRules;
    if (nodes.length <= minMembers)
      throw new UsageError(
        `nemesis membership: the system keeps at least ${minMembers} members, so it needs ${options.group ? 'a group of' : '--nodes'} ${minMembers + 1} or more`,
      );
    const feasible = (name: 'kinds' | 'removed' | 'targets', minNodes: (choice: string) => number) =>
      feasibleChoices(values[name], aim.length, minNodes, `nemesis membership: ${name}`);
    const targets = feasible('targets', nodesForTarget);
    const kinds = feasible('kinds', (kind) => (kind === 'replace' ? 1 : 3));
    const removed = feasible('removed', () => 0);
    // A single choice uses no random numbers.
    const pick = (choices: readonly string[]) => (choices.length === 1 ? choices[0]! : random.pick(choices));
    const splits = new Splits(options);
    return {
      observe: (event) => splits.observe(event),
      episode() {
        const drawn = pick(kinds);
        // Both sides of a partition must keep serving clients to show a split brain.
        const kind = ['isolated-leader', 'abandon'].includes(drawn) && !keepsRunning ? 'replace' : drawn;
        const runsOn =
          keepsRunning && (kind === 'isolated-leader' || kind === 'quorums' || pick(removed) === 'running');
        const episode = new Episode(options, values, runsOn);
        if (kind === 'replace') return episode.replace(random.pick(targets));
        if (kind === 'abandon') return episode.abandon(splits);
        if (kind === 'rolling') return episode.rolling();
        if (kind === 'split') return episode.split(splits);
        if (kind === 'quorums') return episode.quorums(splits);
        return kind === 'shrink' ? episode.shrink() : episode.isolatedLeader(splits);
      },
    };
  },
});

/** The scripts of one episode. Each but `abandon` asks for all nodes back before it ends. */
class Episode {
  private readonly options: NemesisOptions;
  private readonly values: Values;
  private readonly keepsRunning: boolean;
  private readonly aim: readonly NodeId[];

  constructor(options: NemesisOptions, values: Values, keepsRunning: boolean) {
    this.options = options;
    this.values = values;
    this.keepsRunning = keepsRunning;
    this.aim = options.aim ?? options.nodes;
  }

  *replace(target: string): Script {
    const { primaries, random } = this.options;
    const leaving = drawTargets(target, this.aim.length, this.removable(), primaries(), random);
    yield* this.leave(leaving);
    yield* this.wait(1);
    yield* this.join(leaving);
  }

  /** Requests each removal together with the previous node's join. */
  *rolling(): Script {
    for (const node of this.options.random.shuffle(this.removable())) {
      yield* this.leave([node]);
      yield* this.wait(1 / 2);
      yield* this.join([node]);
    }
  }

  *shrink(): Script {
    const leaving = this.spare();
    yield* this.leave(leaving);
    yield* this.wait(1);
    yield* this.join(leaving);
  }

  /** The quorums of two configurations can be disjoint only if these differ by at least two nodes. */
  *split(splits: Splits): Script {
    const leaving = this.spare().slice(0, 2);
    if (leaving.length === 0) return yield* this.wait(1);
    yield* this.leave(leaving);
    yield* splits.afterRemoving(leaving);
    yield* this.join(leaving);
    yield* splits.afterAdding(leaving);
  }

  /** Asks the leader before it notices the partition. It removes all its peers, or one peer while the majority removes another node. */
  *isolatedLeader(splits: Splits, alwaysRemovesAll = false): Script {
    const { nodes, primaries, random, memberRules = {} } = this.options;
    const leader = drawTargets('leader', nodes.length, this.aim, primaries(), random)[0]!;
    const peers = random.shuffle(this.aim.filter((node) => node !== leader));
    const removesAll = alwaysRemovesAll || random.chance(2 / 3);
    const leaving = peers.slice(0, removesAll ? nodes.length - (memberRules.minMembers ?? 1) : 1);
    const grudge = isolate(nodes, leader);
    yield { kind: 'network/cut', grudge, mode: 'drop' };
    yield* this.leave(leaving, leader);
    yield* splits.exercise([leader]);
    yield* this.wait(1 / 2);
    const successor = primaries().find((node) => node !== leader);
    const rivals = this.removable().filter((node) => node !== successor && !leaving.includes(node));
    // Two acknowledged removals must leave enough members.
    const competes = !removesAll && nodes.length - 2 >= minMembersOf(memberRules, nodes.length);
    const competing = competes ? random.shuffle(rivals).slice(0, 1) : [];
    yield* this.leave(competing, successor);
    yield* this.wait(1 / 2);
    yield* splits.exercise([leader]);
    // This cancels the requests that the leader has rejected so far, before it could complete them.
    yield* this.join([...leaving, ...competing]);
    yield { kind: 'network/heal', grudge };
  }

  /** Asks the leader once, so that no later change repairs what the interrupted change has left behind. */
  *abandon(splits: Splits): Script {
    const { nodes, primaries, random } = this.options;
    yield* splits.untilLeader();
    const via = drawTargets('leader', nodes.length, this.aim, primaries(), random)[0]!;
    const node = this.spare().find((candidate) => candidate !== via);
    if (node === undefined) return yield* this.wait(1);
    yield* splits.interrupt(via, { kind: 'members/leave', node, via, once: true });
    // This cancels the request if other changes have delayed it until now.
    yield* this.join([node]);
  }

  /** Leaves no step to a random choice, since a short campaign has only one or two runs with membership changes. */
  *quorums(splits: Splits): Script {
    const { random, primaries } = this.options;
    const followers = (): NodeId[] => random.shuffle(this.aim.filter((node) => !primaries().includes(node)));
    if (this.spare().length === 0) return yield* this.wait(1);
    yield* splits.untilLeader();
    const replaced = followers().slice(0, 2);
    for (const node of replaced) {
      yield* this.rejoin(node, splits);
      yield* splits.untilJoined([node]);
    }
    yield* splits.isolateOldMembers(replaced);
    for (const node of followers().slice(0, 1)) {
      yield* this.rejoin(node, splits);
      yield* splits.isolateNewMember([node]);
    }
    // The new node must catch up, or the leader's peers could not elect a successor.
    yield* this.wait(1);
    yield* splits.untilLeader();
    if (this.keepsRunning) yield* this.isolatedLeader(splits, true);
  }

  private *rejoin(node: NodeId, splits: Splits): Script {
    yield* this.leave([node]);
    yield* splits.untilRemoved([node]);
    yield* this.join([node]);
  }

  /** As many random nodes as may leave. */
  private spare(): NodeId[] {
    const { nodes, random, memberRules = {} } = this.options;
    return random.shuffle(this.removable()).slice(0, nodes.length - minMembersOf(memberRules, nodes.length));
  }

  private removable(): readonly NodeId[] {
    const { memberRules, primaries } = this.options;
    if (memberRules?.removesLeader !== false) return this.aim;
    const leaders = primaries();
    return this.aim.filter((node) => !leaders.includes(node));
  }

  private *leave(nodes: readonly NodeId[], via?: NodeId): Script {
    const { keepsRunning } = this;
    const overlaps = this.values.overlap && this.options.memberRules?.overlapping !== false;
    for (const node of nodes)
      yield {
        kind: 'members/leave',
        node,
        ...(via !== undefined && { via }),
        ...(overlaps && { overlaps }),
        ...(keepsRunning && { keepsRunning }),
      };
  }

  private *join(nodes: readonly NodeId[]): Script {
    for (const node of nodes) yield { kind: 'members/join', node };
  }

  private *wait(share: number): Script {
    yield { wait: Math.ceil(share * lasting(this.options.random, this.values)) };
  }
}
