import type { History } from '../../histories/history.ts';
import type { SessionGuarantee } from '../causal/guarantee-violations.ts';
import type { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { type Action, type Add, type Collection, firstMissing, latestSeen, type Read } from './actions.ts';

/** An addition that a read lacks, or has in the wrong place. `because` lists the further actions that prove it. */
interface Miss {
  readonly add: Add;
  readonly because: readonly Action[];
  /** Set if the read has the element, but only after this one. */
  readonly after?: Add | undefined;
}

/** For each collection and session, the elements that the session has read, each with its first read, in that order. */
type FirstReads = Map<Collection, Map<number, Map<Add, Read>>>;

interface Rule {
  find(read: Read, firstReads: FirstReads): Miss | undefined;
  /** Says why the read must have the element. */
  explain(add: Phrase, because: readonly Phrase[]): Phrase;
}

const RULES: Readonly<Record<SessionGuarantee | 'regular', Rule>> = {
  regular: {
    find: (read) => missOf(read, ({ action }) => action.op.end < read.action.op.begin),
    explain: (add) => phrase`${add} had completed before the read began`,
  },
  'read-your-writes': {
    find: (read) =>
      missOf(read, ({ action, step }) => action.session === read.action.session && step < read.step),
    explain: (add) => phrase`${add} came earlier in the same process`,
  },
  'monotonic-reads': {
    find: (read, firstReads) => missedRead(read, positionsIn(read), firstReads, read),
    explain: (_, [earlier]) => phrase`${earlier} had already returned it`,
  },
  'monotonic-writes': {
    find(read) {
      const seen = new Map(latestSeen(readsUpTo(read)).map((add) => [add.action.session, add]));
      const miss = missOf(read, ({ action, step }) => step < (seen.get(action.session)?.step ?? 0));
      return miss ? { ...miss, because: [seen.get(miss.add.action.session)!.action] } : reordered(read);
    },
    explain: (add, [seen]) => phrase`it saw ${seen}, which followed ${add} in the same process`,
  },
  'writes-follow-reads': {
    find(read, firstReads) {
      const positions = positionsIn(read);
      // In a set, a session's last addition depends on everything that its earlier additions depend on.
      for (const seen of [...latestSeen(readsUpTo(read)), ...(read.collection.isList ? read.elements : [])]) {
        const miss = missedRead(read, positions, firstReads, seen);
        if (miss) return { ...miss, because: [...miss.because, seen.action] };
      }
      return undefined;
    },
    explain: (_, [earlier, seen]) =>
      phrase`it saw ${seen}, whose process had read that element before, in ${earlier}`,
  },
};

/** Reports each session's first read that violates a session guarantee or regularity. */
export function checkSessionRule(
  model: keyof typeof RULES,
  history: History,
  actions: readonly Action[],
  findings: Findings,
): void {
  const { find, explain } = RULES[model];
  const reads = actions.flatMap((action) => action.reads);
  const firstReads = firstReadsOf(reads);
  const reported = new Set<number>();
  const describe = ({ op }: Action) => describeOp(history, op.event);
  for (const read of reads) {
    const { action, collection } = read;
    const miss = reported.has(action.session) ? undefined : find(read, firstReads);
    if (miss === undefined) continue;
    reported.add(action.session);
    const { add, because, after } = miss;
    const element = `element ${formatValue(add.value)}${keySuffix(collection.key)}`;
    const problem =
      after === undefined ? `lacks ${element}` : `has ${element} after ${formatValue(after.value)}`;
    findings.add(
      model === 'regular' ? 'stale-read' : model,
      [add.action, ...because, action].map(({ op }) => op.event),
      () =>
        phrase`${describe(action)} ${problem}, although ${explain(describe(add.action), because.map(describe))}.`,
      collection.key,
    );
  }
}

function missOf(read: Read, isRequired: (add: Add) => boolean): Miss | undefined {
  const add = firstMissing(read).find(isRequired);
  return add && { add, because: [] };
}

/** Finds an element that the session of `step` had read before that step, and that `read` lacks or orders after it. */
function missedRead(
  { collection }: Read,
  positions: ReadonlyMap<Add, number>,
  firstReads: FirstReads,
  step: Add | Read,
): Miss | undefined {
  const after = collection.isList && 'value' in step && positions.has(step) ? step : undefined;
  for (const [add, earlier] of firstReads.get(collection)?.get(step.action.session) ?? []) {
    if (earlier.step >= step.step) break;
    if (!positions.has(add)) return { add, because: [earlier.action] };
    if (after && positions.get(add)! > positions.get(after)!)
      return { add, because: [earlier.action], after };
  }
  return undefined;
}

/** Finds two appends of one session that a list has in reverse order. */
function reordered({ collection, elements }: Read): Miss | undefined {
  const latest = new Map<number, Add>();
  for (const add of collection.isList ? elements : []) {
    const after = latest.get(add.action.session);
    if (after !== undefined && after.step > add.step) return { add, because: [after.action], after };
    latest.set(add.action.session, add);
  }
  return undefined;
}

function readsUpTo({ action, step }: Read): Read[] {
  return action.reads.filter((read) => read.step <= step);
}

function positionsIn({ elements }: Read): Map<Add, number> {
  return new Map(elements.map((add, position) => [add, position]));
}

function firstReadsOf(reads: readonly Read[]): FirstReads {
  const firstReads: FirstReads = new Map();
  for (const read of reads) {
    const sessions = firstReads.get(read.collection) ?? new Map<number, Map<Add, Read>>();
    const seen = sessions.get(read.action.session) ?? new Map<Add, Read>();
    firstReads.set(read.collection, sessions.set(read.action.session, seen));
    for (const add of read.elements) if (!seen.has(add)) seen.set(add, read);
  }
  return firstReads;
}
