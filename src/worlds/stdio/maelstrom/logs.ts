import { BrokenRule, type Exchange, field, isInteger, isList, isObject } from './exchange.ts';

/** Momus names its logs like `log0`, whereas Maelstrom uses only the number, as a string. */
const toNumber = (log: string) => log.replace(/^log/, '');
const toLog = (number: string) => `log${number}`;

type Send = readonly ['send', log: string, value: unknown];
type Poll = readonly ['poll', offsets: Readonly<Record<string, number>>];

/** Appends a message to a log. */
export const send: Exchange = {
  request({ value }) {
    const [[, log, message]] = value as readonly [Send];
    return { type: 'send', key: toNumber(log), msg: message };
  },
  result(response, { value }) {
    const [[, log, message]] = value as readonly [Send];
    return [['send', log, [field(response, 'offset', isInteger, 'a whole number'), message]]];
  },
};

/** Reads the messages of logs, starting at the given offsets. */
export const poll: Exchange = {
  reads: true,
  request({ value }) {
    const [[, offsets]] = value as readonly [Poll];
    return { type: 'poll', offsets: mapRecord(offsets, toNumber) };
  },
  result(response, { value }) {
    const [[, offsets]] = value as readonly [Poll];
    const messagesByKey = field(response, 'msgs', isObject, 'an object with the messages of each key');
    for (const [key, messages] of Object.entries(messagesByKey)) validateMessages(key, messages, offsets);
    // The response may omit a log that has no new messages.
    return [
      [
        'poll',
        {
          ...mapRecord(
            offsets,
            (log) => log,
            () => [],
          ),
          ...mapRecord(messagesByKey, toLog),
        },
      ],
    ];
  },
};

function validateMessages(key: string, messages: unknown, offsets: Readonly<Record<string, number>>): void {
  if (!Object.hasOwn(offsets, toLog(key)))
    throw new BrokenRule(`its "msgs" have key "${key}", which was not requested`);
  if (!isList(messages) || !messages.every((pair) => isList(pair) && pair.length === 2 && isInteger(pair[0])))
    throw new BrokenRule(`its "msgs" of key "${key}" must be a list of [offset, message]`);
}

/**
 * Requests the committed offsets, as Maelstrom's clients do. The result is only validated: Momus's clients restart from the beginning, so that
 * they see every message.
 */
export const assign: Exchange = {
  reads: true,
  request: ({ value }) => ({
    type: 'list_committed_offsets',
    keys: (value as readonly string[]).map(toNumber),
  }),
  result(response, { value }) {
    field(response, 'offsets', isObject, 'an object with the offset of each key');
    return value;
  },
};

/** Returns the request that commits the offsets of polled messages, or null if the poll was empty. */
export function commitRequest(
  polled: unknown,
): { readonly type: 'commit_offsets'; readonly offsets: object } | null {
  const [[, logs]] = polled as readonly [
    readonly ['poll', Readonly<Record<string, readonly (readonly [number, unknown])[]>>],
  ];
  const nonEmpty = Object.entries(logs).filter(([, messages]) => messages.length > 0);
  if (nonEmpty.length === 0) return null;
  const offsets = nonEmpty.map(([log, messages]) => [
    toNumber(log),
    Math.max(...messages.map(([offset]) => offset)),
  ]);
  return { type: 'commit_offsets', offsets: Object.fromEntries(offsets) };
}

function mapRecord<T, U = T>(
  record: Readonly<Record<string, T>>,
  mapKey: (key: string) => string,
  value: (value: T) => U = (unchanged) => unchanged as unknown as U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, item]) => [mapKey(key), value(item)]));
}
