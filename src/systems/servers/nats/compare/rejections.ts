// The errors that a request and the contents determine, with the codes of the server's `errors.json`.

import { JetStreamError } from '../connection.ts';
import type { NatsRequest } from './requests.ts';
import { type Body, MAX_MESSAGE_SIZE } from './streams.ts';

export const NO_MESSAGE_FOUND = '10037';
const CONSUMER_NOT_FOUND = '10014';
const SEQUENCE_NOT_FOUND = '10043';
const TOO_LARGE = '10054';
const DELETE_FAILED = '10057';
const STREAM_NOT_FOUND = '10059';
const WRONG_STREAM = '10060';
const WRONG_LAST_ID = '10070';
const WRONG_LAST_SEQUENCE = '10071';
const STORE_FAILED = '10077';
const ROLLUP_FAILED = '10111';

/** The errors of the conditions that a publish can have in its headers. */
const FAILED_CONDITIONS = [WRONG_STREAM, WRONG_LAST_ID, WRONG_LAST_SEQUENCE, ROLLUP_FAILED];

const REJECTIONS = new Set([
  ...[
    NO_MESSAGE_FOUND,
    CONSUMER_NOT_FOUND,
    SEQUENCE_NOT_FOUND,
    STREAM_NOT_FOUND,
    TOO_LARGE,
    ...FAILED_CONDITIONS,
  ],
  ...[10003, 10006, 10010, 10013, 10026, 10052, 10058].map(String),
  ...[10082, 10084, 10093, 10094, 10099, 10100, 10109].map(String),
]);

/** The descriptions of such errors, for codes that a disk error has too. */
const REJECTION_TEXT =
  /maximum (messages|bytes)|not permitted|can ?not (be updated|change|cancel|unseal|update)|sealed|message (not )?found|store EOF|roll-ups require/;

/** An upper bound for the size of the generated headers, in bytes. */
const MAX_HEADER_SIZE = 200;

export function isRejection(error: unknown): error is JetStreamError {
  return (
    error instanceof JetStreamError && (REJECTIONS.has(error.code) || REJECTION_TEXT.test(error.message))
  );
}

/** Whether the error says that the stream or the consumer does not exist. */
export function isMissing({ code }: JetStreamError): boolean {
  return code === STREAM_NOT_FOUND || code === CONSUMER_NOT_FOUND;
}

/** The response to a rejected request. Only the code is compared, because the description may name either of two failed conditions. */
export function rejectionOf(request: NatsRequest, { code, message }: JetStreamError): Body {
  // The code for the deletion of a missing message depends on whether a block file still covers its sequence number.
  if (code === DELETE_FAILED && /found|EOF/.test(message))
    return { error: SEQUENCE_NOT_FOUND, _error: message };
  const codes = interchangeableCodes(request);
  return { error: codes.includes(code) ? codes.join(' or ') : code, _error: message };
}

/**
 * The codes that a cluster and a single server may legitimately exchange for this request. A publish can fail several checks, and a
 * cluster makes some of them earlier, before it proposes the message (`processClusteredInboundMsg`).
 */
function interchangeableCodes({ command, stream, data = '', headers = {} }: NatsRequest): string[] {
  if (command !== 'PUBLISH' || Object.keys(headers).length === 0) return [];
  // Since 2.12, a cluster checks the limits of `discard: new` before the last message ID.
  const limits = 'Nats-Expected-Last-Msg-Id' in headers ? [STORE_FAILED] : [];
  // A cluster checks the size before all conditions, and a single server checks it after them.
  if (data.length + MAX_HEADER_SIZE > MAX_MESSAGE_SIZE) return [TOO_LARGE, ...FAILED_CONDITIONS, ...limits];
  if (limits.length > 0) return [WRONG_LAST_ID, ...limits];
  // Before 2.11, a cluster checks the last sequence number of the subject before the name of the stream.
  const isWrongStream = (headers['Nats-Expected-Stream'] ?? stream) !== stream;
  return isWrongStream && 'Nats-Expected-Last-Subject-Sequence' in headers
    ? [WRONG_STREAM, WRONG_LAST_SEQUENCE]
    : [];
}
