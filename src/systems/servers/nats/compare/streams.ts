// The streams that requests use. A stream's name determines its retention, and so which parts of its state can be compared.

import { optionalFields } from '../../shared/optional-fields.ts';
import { MILLISECOND, type RequestContext, SECOND } from '../../toolkit.ts';

export type Body = Readonly<Record<string, unknown>>;

/** The key-value bucket `B`. */
export const BUCKET = 'KV_B';

/** The streams that lose messages only through requests. */
const LIMITED = ['S0', 'S1', BUCKET];

/** The streams whose replicas remove messages independently and later: once they are acknowledged, or have expired. */
const DRAINING = { WORK: 'workqueue', INTEREST: 'interest', EXPIRING: 'limits' } as const;

export const STREAMS = [...LIMITED, ...Object.keys(DRAINING)];

/** The last tokens of a stream's subjects. No consumer of the work queue selects the last. */
export const KEYS = ['a', 'b', 'c'];

/** The limit of the streams that have one, in bytes. It includes the headers. */
export const MAX_MESSAGE_SIZE = 1_024;

/** A duration that outlasts any run. */
export const FOREVER = 1_000_000 * SECOND;

export function subjectOf(stream: string, key: string): string {
  return `${stream === BUCKET ? '$KV.B' : stream}.${key}`;
}

export function isDraining(stream: string): boolean {
  return stream in DRAINING;
}

/** The filter for the messages of a stream that only a request can remove, if there are any. */
export function retainedIn(stream: string): string | undefined {
  if (stream === 'WORK') return subjectOf(stream, KEYS.at(-1)!);
  return isDraining(stream) ? undefined : subjectOf(stream, '>');
}

/** Generates a configuration without `num_replicas`, which the client adds. */
export function streamConfig(name: string, context: RequestContext, isUpdate: boolean): Body {
  const { random, hasReference } = context;
  const base = { name, subjects: [subjectOf(name, '>')], storage: 'file' };
  const harmless = { description: `d${random.int(2)}`, allow_direct: true };
  if (isDraining(name)) {
    const expiry = name === 'EXPIRING' && { max_age: random.pick([100, 1_000]) * MILLISECOND };
    return {
      ...base,
      retention: DRAINING[name as keyof typeof DRAINING],
      ...expiry,
      ...optionalFields(random, harmless),
    };
  }
  const limited = { ...base, retention: 'limits', duplicate_window: FOREVER };
  // A dump needs to send a deletion to each stream, in order to compare it with the reference node.
  const denials = !hasReference && { deny_delete: true };
  if (name === BUCKET) {
    const history = { max_msgs_per_subject: random.pick([1, 2, 5]), discard: 'new', allow_rollup_hdrs: true };
    return { ...limited, ...history, ...denials, allow_direct: true };
  }
  const perSubject = { max_msgs_per_subject: random.between(1, 4) };
  return {
    ...limited,
    ...random.pick([
      {},
      perSubject,
      { ...perSubject, discard: 'new', discard_new_per_subject: true },
      { discard: 'new' },
    ]),
    ...random.pick([{}, { allow_rollup_hdrs: true }]),
    ...optionalFields(random, {
      ...harmless,
      max_msgs: random.pick([3, 8, 24]),
      // This limit also selects the smallest size of a message block.
      max_bytes: 1 << random.between(15, 16),
      max_msg_size: MAX_MESSAGE_SIZE,
      max_age: FOREVER,
    }),
    // These settings can't be undone.
    ...(random.chance(1 / 8) &&
      optionalFields(random, {
        deny_purge: true,
        max_consumers: 1,
        ...denials,
        ...(denials && isUpdate && { sealed: true }),
      })),
  };
}

/** Generates the configuration of a durable pull consumer. */
export function consumerConfig(
  stream: string,
  name: string,
  { random }: RequestContext,
  sequence: number,
): Body {
  const common = {
    durable_name: name,
    ...optionalFields(random, {
      description: `d${random.int(2)}`,
      ack_wait: random.pick([100 * MILLISECOND, FOREVER]),
      max_deliver: random.between(1, 3),
      max_ack_pending: random.between(1, 4),
      max_batch: 2,
      headers_only: true,
    }),
  };
  // The consumers of a work queue must not overlap.
  if (stream === 'WORK')
    return {
      ...common,
      ack_policy: 'explicit',
      filter_subject: subjectOf(stream, KEYS[Number(name.at(-1))]!),
    };
  const filter = { filter_subject: subjectOf(stream, random.pick([...KEYS, '*'])) };
  return {
    ...common,
    ack_policy: random.pick(['explicit', 'explicit', 'all', 'none']),
    ...optionalFields(random, filter),
    ...random.pick([
      {},
      {},
      { deliver_policy: random.pick(['last', 'new']) },
      { deliver_policy: 'by_start_sequence', opt_start_seq: sequence },
      { deliver_policy: 'last_per_subject', ...filter },
    ]),
  };
}
