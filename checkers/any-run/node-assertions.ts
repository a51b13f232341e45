import { createHash } from 'node:crypto';
import { showInvalidBytes } from '../../histories/text/utf8.ts';
import { type Goal, goalVerdictFields } from '../blind-spot.ts';
import type { Anomaly, ClusterFacts, NodeEvent, Verdict } from '../checker.ts';
import { formatTime } from '../history/describe.ts';
import { ObservationTable } from './observation-table.ts';

/** An assertion that spans nodes or restarts. */
export interface NodeAssertion {
  readonly form: 'agree' | 'increases' | 'forbid';
  readonly name: string;
  /** For `increases`: whether a restarted node must continue from its last value. */
  readonly acrossRestarts?: boolean | undefined;
  /** Whether a run that compares nothing has no blind spot. */
  readonly optional?: boolean | undefined;
}

/** One observation for an assertion. */
export interface Observed {
  readonly node: string;
  readonly time: number;
  /** Distinguishes the programs of one node. */
  readonly program?: string | undefined;
  readonly key?: string | undefined;
  /** For `agree`, an absent value means that the node claims the key for itself. For `forbid`, the value is the line. */
  readonly value?: string | undefined;
}

/** The state of one assertion. */
interface Tracked {
  readonly assertion: NodeAssertion;
  /** The observation to compare with, by key. */
  readonly previous: ObservationTable;
  /** The first node of each group that reported anything. */
  readonly firstNodes: Map<string, string>;
  compared: number;
  violation?: Anomaly;
  error?: string;
}

/** Longer keys and values are stored as a prefix and a hash. */
const MAX_TEXT = 32;
const HASH_LENGTH = 12;
const MAX_LINE = 300;

/** The claims of an assertion whose name has this prefix, such as `leader of term`, are elections. */
export const ELECTION_PREFIX = 'leader of ';
const MAX_ELECTIONS = 1_000;

/**
 * Checks agreement, monotonicity and forbidden lines. The verdict is a pure function of the observations. They are not part of the
 * history, so they do not affect a fingerprint. Only the first violation of each assertion is reported, since later ones usually follow from it.
 */
export class NodeAssertions {
  firstViolation: Anomaly | undefined;
  /** The first elections of the run, for timelines. */
  readonly elections: NonNullable<ClusterFacts['elections']>[number][] = [];
  /** Names a node's group. Nodes need to agree only within their group. */
  groupOf: (node: string) => string = () => '';
  private readonly tracked = new Map<string, Tracked>();
  /** For each node, how often it had started when its data was replaced. */
  private readonly newDisks = new Map<string, number[]>();
  private isRestored = false;
  private readonly starts = new Map<string, number>();

  /** Registers an assertion, so that it is a blind spot if nothing is observed. */
  declare(assertion: NodeAssertion): void {
    this.track(assertion);
  }

  /** Records that a node's programs start, and so have lost their volatile state. */
  noteStart(node: string): void {
    this.starts.set(node, (this.starts.get(node) ?? 0) + 1);
  }

  /** Records that a node's next start has none of its durable state. */
  noteNewDisk(node: string): void {
    this.newDisks.set(node, [...(this.newDisks.get(node) ?? []), this.starts.get(node) ?? 0]);
  }

  /** Ends the comparison of values, because a restore may take the nodes back in time. */
  noteRestore(): void {
    this.isRestored = true;
  }

  observe(assertion: NodeAssertion, observed: Observed): void {
    if (this.isRestored && assertion.form !== 'forbid') return;
    const tracked = this.track(assertion);
    const group = this.groupOf(observed.node);
    if (!tracked.firstNodes.has(group)) tracked.firstNodes.set(group, observed.node);
    this.noteElection(assertion, observed);
    if (tracked.violation !== undefined) return;
    if (assertion.form === 'agree') this.checkAgreement(tracked, observed, group);
    else if (assertion.form === 'increases') this.checkIncrease(tracked, observed, assertion);
    else tracked.violation = forbiddenLine(assertion.name, observed);
    this.firstViolation ??= tracked.violation;
  }

  /** Records an unusable observation. It may hide a violation, so the verdict cannot be valid. */
  reject(assertion: NodeAssertion, problem: string): void {
    this.track(assertion).error ??= `the assertion "${assertion.name}" is malformed: ${problem}`;
  }

  get hasViolation(): boolean {
    return this.firstViolation !== undefined;
  }

  /** Returns one verdict, or none if there is nothing to report. */
  verdicts(): Verdict[] {
    const all = [...this.tracked.values()];
    const required = all.filter(({ assertion }) => !assertion.optional);
    const timeOf = ({ observations }: Anomaly) => observations!.at(-1)!.time;
    const anomalies = all.flatMap(({ violation }) => violation ?? []).sort((a, b) => timeOf(a) - timeOf(b));
    const errors = all.flatMap(({ error }) => error ?? []);
    if (required.length + anomalies.length + errors.length === 0) return [];
    const count = all.reduce((sum, { compared }) => sum + compared, 0);
    return [
      {
        checker: 'assertions',
        valid: anomalies.length === 0 && (errors.length === 0 || 'unknown'),
        ...(errors.length > 0 && { reason: errors.join('; ') }),
        anomalies,
        counts: { assertions: all.length },
        ...(count > 0 && { compared: { count, unit: 'value' } }),
        vacuous: [],
        ...goalVerdictFields(required.flatMap(goalsOf)),
      },
    ];
  }

  private track(assertion: NodeAssertion): Tracked {
    const id = `${assertion.form} ${assertion.name}`;
    if (!this.tracked.has(id))
      this.tracked.set(id, {
        assertion,
        previous: new ObservationTable(),
        firstNodes: new Map(),
        compared: 0,
      });
    return this.tracked.get(id)!;
  }

  private noteElection({ form, name }: NodeAssertion, { node, time, key, value }: Observed): void {
    const isClaim = form === 'agree' && key !== undefined && value === undefined;
    if (!isClaim || !name.startsWith(ELECTION_PREFIX) || this.elections.length >= MAX_ELECTIONS) return;
    const term = copyOf(`${name.slice(ELECTION_PREFIX.length)} ${abridged(key)}`);
    if (this.elections.findLast((election) => election.node === node)?.term !== term)
      this.elections.push({ node, time, term });
  }

  private checkAgreement(tracked: Tracked, observed: Observed, group: string): void {
    const { node, time, key = '' } = observed;
    const isClaim = observed.value === undefined;
    const [id, value] = [abridged(key), abridged(observed.value ?? node)];
    const slot = group === '' ? id : `${group} ${id}`;
    const first = tracked.previous.get(slot);
    // Correct nodes never claim the same key, so every claim of a second node counts as a comparison.
    if (isClaim ? node !== tracked.firstNodes.get(group) : first !== undefined) tracked.compared++;
    if (first === undefined) tracked.previous.set(slot, { node, time, value });
    else if (first.value !== value)
      tracked.violation = disagreement(tracked.assertion.name, id, first, { ...observed, value }, isClaim);
  }

  private checkIncrease(tracked: Tracked, observed: Observed, { acrossRestarts }: NodeAssertion): void {
    const { node, time, program = '', key = '', value = '' } = observed;
    const number = numberOf(value);
    if (number === undefined) {
      this.reject(tracked.assertion, `${node} reported "${abridged(value)}", which is not a number`);
      return;
    }
    const starts = this.starts.get(node) ?? 0;
    const disk = this.newDisks.get(node)?.findLast((earlier) => earlier < starts);
    const lifetime = acrossRestarts ? (disk ?? '') : `${starts}/${program}`;
    const id = `${node} ${lifetime} ${abridged(key)}`;
    const last = tracked.previous.get(id);
    if (last !== undefined) tracked.compared++;
    if (last !== undefined && number < numberOf(last.value)!)
      tracked.violation = decrease(tracked.assertion.name, abridged(key), last, observed);
    else tracked.previous.set(id, { node, time, value });
  }
}

/** Copies a string. In V8, a substring would keep its whole log chunk in memory. */
function copyOf(text: string): string {
  return JSON.parse(JSON.stringify(text));
}

function abridged(text: string): string {
  if (text.length <= MAX_TEXT) return text;
  // UTF-8 would encode all invalid bytes alike.
  const hash = createHash('sha256')
    .update(text, /\p{Cs}/u.test(text) ? 'utf16le' : 'utf8')
    .digest('hex')
    .slice(0, HASH_LENGTH);
  return `${text.slice(0, MAX_TEXT - HASH_LENGTH - 4)}...#${hash}`;
}

/** Parses a decimal or hexadecimal number. Integers keep all their digits. */
function numberOf(text: string): number | bigint | undefined {
  if (/^(-?\d+|0x[\da-f]+)$/i.test(text)) return BigInt(text);
  return text.trim() !== '' && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

function goalsOf({ assertion: { form, name }, firstNodes, compared }: Tracked): Goal[] {
  if (form === 'forbid') return [];
  const goal = (problem: string, isReached: boolean) => ({
    name: `unreached:${name}`,
    text: `the assertion "${name}" ${problem}`,
    isReached,
  });
  const matched = goal('never matched', firstNodes.size > 0);
  return matched.isReached ? [matched, goal('never compared two values', compared > 0)] : [matched];
}

function disagreement(name: string, key: string, a: Observed, b: Observed, isClaim: boolean): Anomaly {
  const report = ({ node, value, time }: Observed) =>
    `${node} reported ${showInvalidBytes(value!)} at ${formatTime(time)}`;
  const who = a.node === b.node ? `${a.node} contradicts itself` : `${a.node} and ${b.node} disagree`;
  const message = isClaim
    ? `${a.node} and ${b.node} both claimed ${subjectOf(name, key)}, at ${formatTime(a.time)} and at ${formatTime(b.time)}.`
    : `${who} on ${subjectOf(name, key)}: ${report(a)}, and ${report(b)}.`;
  const observations = [a, b].map((observed) => eventOf(name, key, observed, isClaim));
  return { kind: 'disagreement', subtype: name, message, ops: [], observations };
}

function decrease(name: string, key: string, a: Observed, b: Observed): Anomaly {
  const message = `${subjectOf(name, key)} decreased on ${b.node}, from ${a.value} at ${formatTime(a.time)} to ${b.value} at ${formatTime(b.time)}.`;
  const observations = [a, b].map((observed) => eventOf(name, key, observed, false));
  return { kind: 'decrease', subtype: name, message, ops: [], observations };
}

function forbiddenLine(name: string, { node, time, value = '' }: Observed): Anomaly {
  const line = showInvalidBytes(value.trim().slice(0, MAX_LINE));
  const message = `${node} logged a forbidden line ("${name}") at ${formatTime(time)}: ${line}`;
  const observations = [{ node, time, text: `logs ${line}` }];
  return { kind: 'forbidden-line', subtype: name, message, ops: [], observations };
}

function subjectOf(name: string, key: string): string {
  return `"${name}" ${showInvalidBytes(key)}`.trimEnd();
}

function eventOf(name: string, key: string, { node, time, value }: Observed, isClaim: boolean): NodeEvent {
  const subject = `${name} ${key}`.trimEnd();
  return {
    node,
    time,
    text: showInvalidBytes(isClaim ? `claims ${subject}` : `reports ${subject} = ${value}`),
  };
}
