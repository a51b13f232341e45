import type { Rng } from './random.ts';

/**
 * The kinds of Byzantine behaviour (Lamport, Shostak and Pease 1982):
 * - `silence`: withholds a message from some or all receivers.
 * - `forge`: sends a falsified message to all receivers.
 * - `equivocate`: sends the true message to some receivers and a falsified message to the rest.
 * - `replay`: sends an old message instead to some receivers.
 */
export const LIES = ['silence', 'forge', 'equivocate', 'replay'] as const;

export type Lie = (typeof LIES)[number];

/** Byzantine behaviour of one node. */
export interface LiePolicy {
  readonly lies: readonly Lie[];
  /** The fraction of the node's messages that are falsified, withheld or replaced. */
  readonly share: number;
}

/** The node's treatment of one message. It is decided once and applies to all receivers. */
type Plan =
  | { readonly lie: 'none' | 'silence-to-all' | 'silence-to-some' }
  | { readonly lie: 'to-all' | 'to-some'; readonly instead: unknown };

/** The state of a Byzantine node, as plain data. */
export interface LiarState {
  /** Values seen at each path in sent and received messages. Forged messages reuse them, so that they look plausible. */
  readonly seen: Map<string, unknown[]>;
  /** Messages that the node's program sent, oldest first. */
  readonly said: unknown[];
  /** The program's latest message, serialized. `plan` applies to this message. */
  about: string;
  plan: Plan;
}

/** A path into a message: property names and array indices. */
type Path = readonly (string | number)[];

const REMEMBERED_MESSAGES = 32;
const REMEMBERED_PATHS = 1_000;
const REMEMBERED_VALUES = 16;

export function newLiar(): LiarState {
  return { seen: new Map(), said: [], about: '', plan: { lie: 'none' } };
}

/** Records the values in a message that the node sent or received. */
export function noteValues({ seen }: LiarState, message: unknown): void {
  for (const path of pathsOf(message)) {
    const name = formatPath(path);
    const value = valueAt(message, path);
    const values = seen.get(name);
    if (values === undefined) {
      if (seen.size < REMEMBERED_PATHS) seen.set(name, [value]);
    } else if (!values.includes(value)) {
      values.push(value);
      if (values.length > REMEMBERED_VALUES) values.shift();
    }
  }
}

/**
 * Returns what one receiver gets instead of `message`: the message itself, a false message, or nothing. The
 * false message is the same for all receivers. Does not modify `message`.
 */
export function lie(policy: LiePolicy, state: LiarState, message: unknown, rng: Rng): readonly unknown[] {
  const text = message instanceof Uint8Array ? message.join() : JSON.stringify(message);
  if (text !== state.about) {
    noteValues(state, message);
    state.plan = planOf(policy, state, message, rng);
    state.about = text;
    state.said.push(message);
    if (state.said.length > REMEMBERED_MESSAGES) state.said.shift();
  }
  const { plan } = state;
  switch (plan.lie) {
    case 'none':
      return [message];
    case 'silence-to-all':
      return [];
    case 'silence-to-some':
      return rng.int(2) === 0 ? [] : [message];
    case 'to-all':
      return [plan.instead];
    case 'to-some':
      return rng.int(2) === 0 ? [plan.instead] : [message];
  }
}

function planOf(policy: LiePolicy, state: LiarState, message: unknown, rng: Rng): Plan {
  if (rng.float() >= policy.share) return { lie: 'none' };
  switch (policy.lies[rng.int(policy.lies.length)]) {
    case 'silence':
      return { lie: rng.int(2) === 0 ? 'silence-to-all' : 'silence-to-some' };
    case 'forge':
      return { lie: 'to-all', instead: forged(state, message, rng) };
    case 'equivocate':
      return { lie: 'to-some', instead: forged(state, message, rng) };
    case 'replay':
      if (state.said.length === 0) return { lie: 'none' };
      return { lie: 'to-some', instead: state.said[rng.int(state.said.length)] };
    default:
      return { lie: 'none' };
  }
}

/** Returns the message with one value replaced, by another value seen at the same path or else by a nearby value. */
export function forged({ seen }: LiarState, message: unknown, rng: Rng): unknown {
  if (message instanceof Uint8Array) return flippedBit(message, rng);
  const candidates = [...pathsOf(message)];
  while (candidates.length > 0) {
    const [path] = candidates.splice(rng.int(candidates.length), 1);
    const value = valueAt(message, path!);
    const alternatives = (seen.get(formatPath(path!)) ?? []).filter((other) => other !== value);
    if (alternatives.length > 0)
      return withValueAt(message, path!, alternatives[rng.int(alternatives.length)]);
    if (typeof value === 'number') return withValueAt(message, path!, value + (rng.int(2) === 0 ? 1 : -1));
    if (typeof value === 'boolean') return withValueAt(message, path!, !value);
  }
  return message;
}

function flippedBit(bytes: Uint8Array, rng: Rng): Uint8Array {
  const copy = bytes.slice();
  if (copy.length > 0) copy[rng.int(copy.length)]! ^= 1 << rng.int(8);
  return copy;
}

/** Yields the path of every number, string, boolean and null in a message. */
function* pathsOf(message: unknown, path: Path = []): Generator<Path> {
  if (typeof message !== 'object' || message === null) {
    yield path;
  } else if (Array.isArray(message)) {
    for (let i = 0; i < message.length; i++) yield* pathsOf(message[i], [...path, i]);
  } else if (!ArrayBuffer.isView(message)) {
    for (const [name, part] of Object.entries(message)) yield* pathsOf(part, [...path, name]);
  }
}

/** Formats a path. All indices of an array become `[]`. */
function formatPath(path: Path): string {
  return path.map((step) => (typeof step === 'number' ? '[]' : step)).join('.');
}

function valueAt(message: unknown, path: Path): unknown {
  return path.reduce<unknown>((part, step) => (part as Record<string | number, unknown>)[step], message);
}

function withValueAt(message: unknown, [step, ...rest]: Path, part: unknown): unknown {
  if (step === undefined) return part;
  const inner = withValueAt((message as Record<string | number, unknown>)[step], rest, part);
  if (!Array.isArray(message)) return { ...(message as object), [step]: inner };
  return message.map((old, i) => (i === step ? inner : old));
}
