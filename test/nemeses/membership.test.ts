import { expect, test } from 'vitest';
import { membership } from '../../nemeses/membership.ts';
import type { Move } from '../../nemeses/shared/script.ts';
import { type MemberRules, memberRulesOf } from '../../src/core/world/member-rules.ts';
import { readParameters } from '../../src/core/world/parameters.ts';
import { randomOf } from '../../src/core/world/random.ts';
import { BENIGN } from '../../src/core/world/system-model.ts';
import { memberChanges } from '../../src/search/campaign/general/operator-tasks.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

function drawMembership(
  style: Parameters<typeof memberChanges>[0],
  setting: { random: unknown; nodes: number; changes: MemberRules },
) {
  const deployment = { members: setting.changes };
  return memberChanges(style)({
    ...setting,
    deployment,
    test: { memberRules: setting.changes, workload: { name: 'set' } },
    model: { ...BENIGN, network: 'fair-loss' },
    avoided: new Map(),
    failover: 1e9,
  } as never);
}

/** Returns the removals of each of 100 drawn episodes, in which n1 leads. */
function drawnRemovals(changes: MemberRules, guarantee = 'linearizable') {
  return Array.from({ length: 100 }, (_, seed) => {
    const random = randomOf(seed);
    const style = (['routine', 'splits', 'quorums'] as const)[seed % 3]!;
    const [spec] = drawMembership(style, { random, nodes: 5, changes });
    const episodes = membership.episodes({
      nodes,
      mayFail: nodes,
      mayLie: [],
      primaries: () => ['n1'],
      random,
      model: BENIGN,
      memberRules: memberRulesOf(changes, [guarantee]),
      parameters: readParameters(membership.parameters, spec!.parameters, 'membership'),
    });
    const faults = Array.from(episodes.episode()).filter((move) => 'kind' in move);
    const removals = faults.filter((fault) => fault.kind === 'members/leave');
    const joins = faults.filter((fault) => fault.kind === 'members/join');
    expect(joins.map(({ node }) => node)).toEqual(removals.map(({ node }) => node));
    return removals;
  });
}

const mostAskedOfLeader = (rules: MemberRules) =>
  Math.max(...drawnRemovals(rules).map((episode) => episode.filter(({ via }) => via === 'n1').length));

test('an isolated leader is asked to remove as many peers as the system permits', () => {
  expect([{}, { minMembers: 3 }, { keepsRunning: false }].map(mostAskedOfLeader)).toEqual([4, 2, 0]);
});

test('a campaign overlaps changes only if the system declares that', () => {
  const overlaps = (rules: MemberRules) =>
    drawnRemovals(rules)
      .flat()
      .some((removal) => removal.overlaps);
  expect([{}, { overlapping: true }].map(overlaps)).toEqual([false, true]);
});

test('removed nodes of a weakly consistent store keep running only if it declares that', () => {
  const runs = (rules: MemberRules) =>
    drawnRemovals(rules, 'eventual')
      .flat()
      .some((removal) => removal.keepsRunning);
  expect([{}, { keepsRunning: true }].map(runs)).toEqual([false, true]);
});

test('the leader stays if the system requires that', () => {
  expect(
    drawnRemovals({ removesLeader: false })
      .flat()
      .map(({ node }) => node),
  ).not.toContain('n1');
});

test('a cluster without a spare node gets no membership changes', () => {
  expect(drawMembership('routine', { random: randomOf(1), nodes: 3, changes: { minMembers: 3 } })).toEqual(
    [],
  );
});

test('a split separates a majority of the old members from a majority of the new, and writes on both sides', () => {
  const writtenSides = Array.from({ length: 20 }, (_, seed) => {
    let cutOff: string[] = [];
    const joined: string[] = [];
    const sides = new Set<boolean>();
    const request = (node: string, _: number, wanted?: string) => {
      const isOldMajority = cutOff.length === 2 && !joined.some((id) => cutOff.includes(id));
      if (wanted === 'change' && joined.length === 2 && isOldMajority) sides.add(cutOff.includes(node));
    };
    const episodes = membership.episodes({
      nodes,
      mayFail: nodes,
      mayLie: [],
      primaries: () => ['n1'],
      random: randomOf(seed),
      model: BENIGN,
      load: { request, suspend: () => () => {} },
      parameters: readParameters(membership.parameters, { kinds: 'split' }, 'membership'),
    });
    for (const move of episodes.episode() as Iterable<Move>) {
      if (!('kind' in move)) continue;
      if (move.kind === 'members/join') joined.push(move.node);
      if (move.kind === 'network/cut') cutOff = nodes.filter((node) => move.grudge[node]!.length >= 3);
      if (move.kind === 'network/heal') cutOff = [];
    }
    expect(cutOff).toEqual([]);
    return sides.size;
  });
  expect(new Set(writtenSides)).toEqual(new Set([0, 2]));
});

test('one episode of quorums cuts off the old member, a new node, and a leader that removes its peers', () => {
  const three = nodes.slice(0, 3);
  const episodes = membership.episodes({
    nodes: three,
    mayFail: three,
    mayLie: [],
    primaries: () => ['n1'],
    random: randomOf(1),
    model: BENIGN,
    parameters: readParameters(membership.parameters, { kinds: 'quorums' }, 'membership'),
  });
  const steps = Array.from(episodes.episode()).flatMap((move) => {
    if (!('kind' in move)) return [];
    if (move.kind === 'network/cut') return `cut ${three.find((node) => move.grudge[node]!.length === 2)}`;
    return move.kind === 'members/leave' ? `-${move.node}` : move.kind === 'members/join' ? '+' : 'heal';
  });
  expect(steps.join(' ')).toMatch(
    /^-(n[23]) \+ -(?!\1)n[23] \+ cut n1 heal -(n[23]) \+ cut \2 heal cut n1 -n[23] -n[23] \+ \+ heal$/,
  );
});
