import type { Key } from '../../../histories/op.ts';
import { joined, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import { cycleAmong } from '../cycles/cycles.ts';
import type { ExplainedCounterexample, ExplainedEdge, Reasons } from '../cycles/explain-cycle.ts';
import {
  counterexampleOf,
  cycleConclusion,
  cycleCounterexample,
  keysOf,
  reasonOf,
  staleRead,
} from '../cycles/explain-cycle.ts';
import { type Graph, GraphBuilder, RW, WR, WW } from '../graph/graph.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { firstWrite } from '../input/micro-operations.ts';
import { txnName, writeName } from '../wording.ts';
import type { OrderClass } from './classes.ts';
import type { OrderProblem } from './problem.ts';
import type { Refutation } from './search.ts';
import type { Decision, OrderState } from './state.ts';

/** One part of an explanation. */
interface Argument {
  readonly sentences: readonly Words[];
  /** The transactions involved, by their local numbers in the problem. */
  readonly members: readonly number[];
  /** The assumed decisions that it depends on. */
  readonly assumes: ReadonlySet<string>;
  readonly keys: readonly Key[];
  /** The cycle that it ends in, unless it is a case analysis. */
  readonly cycle?: readonly ExplainedEdge[];
}

/** Explains why no version order is valid, by case analysis if necessary. */
export function explainRefutation(
  problem: OrderProblem,
  kind: OrderClass,
  refutation: Refutation,
  reasons: Reasons,
): ExplainedCounterexample {
  const argument = argumentFor(problem, kind, refutation, reasons);
  const members = argument.members.map((i) => problem.nodes[i]!);
  const message = joined(argument.sentences, ' ');
  return argument.cycle === undefined
    ? { ...counterexampleOf(problem.txns, message, members), keys: argument.keys }
    : cycleCounterexample(problem.txns, message, argument.cycle, members);
}

function argumentFor(
  problem: OrderProblem,
  kind: OrderClass,
  refutation: Refutation,
  reasons: Reasons,
): Argument {
  if ('state' in refutation) return cycleArgument(refutation.state, kind, reasons);
  const { choice } = refutation;
  const ifSo = argumentFor(problem, kind, refutation.ifSo, reasons);
  if (!ifSo.assumes.has(nameOf(choice))) return ifSo;
  const reversed = { ...choice, before: choice.after, after: choice.before };
  const ifNot = argumentFor(problem, kind, refutation.ifNot, reasons);
  if (!ifNot.assumes.has(nameOf(reversed))) return ifNot;
  const assumes = new Set([...ifSo.assumes, ...ifNot.assumes]);
  assumes.delete(nameOf(choice));
  assumes.delete(nameOf(reversed));
  return {
    sentences: [
      phrase`Suppose that ${olderText(problem, choice, reasons)}.`,
      ...ifSo.sentences,
      phrase`Suppose instead that ${olderText(problem, reversed, reasons)}.`,
      ...ifNot.sentences,
    ],
    members: [...ifSo.members, ...ifNot.members],
    keys: [...ifSo.keys, ...ifNot.keys],
    assumes,
  };
}

function nameOf({ key, before, after }: Decision): string {
  return `${key}:${before}:${after}`;
}

/** Explains a cycle, preceded by a lemma for each version order that the cycle uses. */
function cycleArgument(state: OrderState, kind: OrderClass, reasons: Reasons): Argument {
  const { problem } = state;
  const dependencies = new Dependencies(state, state.trail.length);
  const cycle = dependencies.cycle(kind);
  const lemmas = new Map<number, Argument>();
  lemmasOf(state, kind, dependencies.decisionsOf(cycle), reasons, lemmas);
  const edges = cycle.map((edge) => ({
    ...edge,
    from: problem.nodes[edge.from]!,
    to: problem.nodes[edge.to]!,
  }));
  const stale = staleRead(problem.txns, edges, reasons);
  const steps = edges.map((edge) => ({ ...edge, ...reasonOf(problem.txns, edge, reasons) }));

  const local = new Map(Array.from(problem.nodes, (t, i) => [t, i]));
  const close = cycleConclusion(problem.txns, edges);
  return {
    sentences: [
      ...[...lemmas.values()].flatMap(({ sentences }) => sentences),
      ...(stale === undefined && [...lemmas.values()].some(({ sentences }) => sentences.length > 0)
        ? ['Given that order, a contradiction follows.']
        : []),
      ...(stale === undefined ? [...steps.map(({ text }) => text), close] : [stale]),
    ],
    members: [
      ...[...lemmas.values()].flatMap(({ members }) => members),
      ...cycle.map((edge) => edge.from),
      ...steps.flatMap(({ shownBy }) => shownBy.flatMap((t) => local.get(t) ?? [])),
    ],
    keys: [...[...lemmas.values()].flatMap(({ keys }) => keys), ...keysOf(problem.txns, edges)],
    assumes: new Set([...lemmas.values()].flatMap(({ assumes }) => [...assumes])),
    cycle: steps,
  };
}

/** Adds to `lemmas` the reason for each of these decisions, with prerequisites first. */
function lemmasOf(
  state: OrderState,
  kind: OrderClass,
  decisions: ReadonlySet<number>,
  reasons: Reasons,
  lemmas: Map<number, Argument>,
): void {
  for (const index of decisions) {
    if (lemmas.has(index)) continue;
    const decision = state.trail[index]!;
    if (decision.ground === 'known') continue;
    if (decision.ground === 'transitive') {
      lemmasOf(state, kind, chainOf(state, index), reasons, lemmas);
      continue;
    }
    if (decision.ground === 'assumed') {
      lemmas.set(index, { sentences: [], members: [], keys: [], assumes: new Set([nameOf(decision)]) });
      continue;
    }
    const reversed: Decision = { ...decision, before: decision.after, after: decision.before };
    const dependencies = new Dependencies(state, index, reversed);
    const cycle = dependencies.cycle(kind);
    lemmasOf(state, kind, dependencies.decisionsOf(cycle), reasons, lemmas);
    lemmas.set(
      index,
      lemmaFor(
        state.problem,
        decision,
        cycle.filter((edge) => !dependencies.isExtra(edge)),
        cycle,
        reasons,
      ),
    );
  }
}

/** Finds the earlier decisions that imply the transitive decision at `index`. */
function chainOf({ trail }: OrderState, index: number): Set<number> {
  const { key, before, after } = trail[index]!;
  const cameBy = new Map<number, number>();
  const open = [before];
  for (let at = open.pop(); at !== undefined && !cameBy.has(after); at = open.pop()) {
    for (let i = 0; i < index; i++) {
      const step = trail[i]!;
      const leads = step.key === key && step.before === at && step.ground !== 'transitive';
      if (!leads || cameBy.has(step.after)) continue;
      cameBy.set(step.after, i);
      open.push(step.after);
    }
  }
  const chain = new Set<number>();
  for (let at = after; at !== before; at = trail[cameBy.get(at)!]!.before) chain.add(cameBy.get(at)!);
  return chain;
}

function lemmaFor(
  problem: OrderProblem,
  decision: Decision,
  path: readonly CycleEdge[],
  cycle: readonly CycleEdge[],
  reasons: Reasons,
): Argument {
  const whole = (edge: CycleEdge) => ({
    ...edge,
    from: problem.nodes[edge.from]!,
    to: problem.nodes[edge.to]!,
  });
  const read = problem.readsFrom.find(
    ({ to, from }) =>
      from === problem.keys[decision.key]!.writers[decision.after] &&
      cycle.some((edge) => edge.kind === RW && edge.from === to),
  );
  const sentences = path.map((edge) => reasonOf(problem.txns, whole(edge), reasons).text);
  if (read !== undefined && !path.includes(read))
    sentences.push(reasonOf(problem.txns, whole(read), reasons).text);
  const reversed = cycle.find((edge) => !path.includes(edge));
  const otherwise =
    reversed?.kind === RW
      ? phrase`: otherwise, ${txnName(problem.txns, whole(reversed).from)} would have read an overwritten value`
      : '';
  sentences.push(phrase`So ${olderText(problem, decision, reasons)}${otherwise}.`);
  return {
    sentences,
    members: [...cycle.map(({ from }) => from), ...(read === undefined ? [] : [read.from])],
    keys: keysOf(problem.txns, cycle),
    assumes: new Set(),
  };
}

/** Describes a version order: `T3's write of 1 to x is older than T5's write of 2`. */
function olderText(
  { txns, nodes, keys }: OrderProblem,
  { key, before, after }: Decision,
  reasons: Reasons,
): Phrase {
  const { writers, key: name } = keys[key]!;
  const [a, b] = [nodes[writers[before]!]!, nodes[writers[after]!]!];
  const writeOf = (t: number) => reasons.writeOf(t, firstWrite(txns, t, name));
  return phrase`${writeName(txns, writeOf(a))} is older than ${writeName(txns, writeOf(b), { withKey: false })}`;
}

/** The dependency graph implied by a prefix of the trail and an optional extra decision. */
class Dependencies {
  private readonly state: OrderState;
  private readonly graph: Graph;
  /** Trail index of the decision that implies each edge, or -1 for the extra decision. */
  private readonly behind = new Map<string, number>();

  constructor(state: OrderState, length: number, extra?: Decision) {
    this.state = state;
    const { problem } = state;
    const builder = new GraphBuilder(problem.nodes.length);
    for (const { from, to, witness } of problem.readsFrom) builder.edge(from, to, WR, witness);
    for (const { writers, initialReaders } of problem.keys) {
      for (const { txn, op } of initialReaders) for (const w of writers) builder.edge(txn, w, RW, op);
    }
    for (let i = 0; i < length; i++) this.addDecision(builder, state.trail[i]!, i);
    if (extra !== undefined) this.addDecision(builder, extra, -1);
    this.graph = builder.build(...orders(problem));
  }

  cycle(kind: OrderClass): readonly CycleEdge[] {
    return cycleAmong(this.graph, kind.kind, kind.level, this.state.problem.updates);
  }

  isExtra(edge: CycleEdge): boolean {
    return this.behind.get(edgeName(edge)) === -1;
  }

  decisionsOf(cycle: readonly CycleEdge[]): Set<number> {
    const found = new Set<number>();
    for (const edge of cycle) {
      const index = this.behind.get(edgeName(edge));
      if (index !== undefined && index >= 0) found.add(index);
    }
    return found;
  }

  private addDecision(builder: GraphBuilder, { key, before, after }: Decision, index: number): void {
    const { txns, nodes, keys } = this.state.problem;
    const { writers, readers, key: name } = keys[key]!;
    const [a, b] = [writers[before]!, writers[after]!];
    const add = (from: number, kind: number, witness: number) => {
      builder.edge(from, b, kind, witness);
      const edge = edgeName({ from, to: b, kind, witness });
      if (!this.behind.has(edge)) this.behind.set(edge, index);
    };
    add(a, WW, firstWrite(txns, nodes[b]!, name));
    for (const { txn, op } of readers[before]!) add(txn, RW, op);
  }
}

function edgeName({ from, to, kind, witness }: CycleEdge): string {
  return `${from}:${to}:${kind}:${witness}`;
}

/** Session and real-time order of a problem's transactions, as `Graph.next` and `Graph.after`. */
function orders({ nodes, inSession, inRealTime }: OrderProblem): [next: Int32Array, after: Int32Array] {
  const next = new Int32Array(nodes.length).fill(-1);
  const after = new Int32Array(nodes.length).fill(nodes.length);
  for (let a = 0; a < nodes.length; a++) {
    for (let b = nodes.length - 1; b > a; b--) {
      if (inSession(a, b)) next[a] = b;
      if (inRealTime(a, b)) after[a] = b;
    }
  }
  return [next, after];
}
