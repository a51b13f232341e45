/** The number of leading bytes of a response that are checked. */
const HEAD_BYTES = 24;

/** The beginnings of error responses, read as Latin-1. */
const ERRORS: readonly RegExp[] = [
  /^HTTP\/1\.[01] [45]\d\d/,
  // Redis and NATS.
  /^-[A-Z]{3,}[ \r]/,
  // Text protocols such as those of memcached and beanstalkd.
  /^(\w+_)?(ERROR|ERR)\b/,
  // PostgreSQL's ErrorResponse, with its length and severity.
  /^E\0\0..S(ERROR|FATAL|PANIC)/s,
  // MySQL's ERR_Packet, with its header, code and SQL state.
  /^..\0.\xff..#/s,
];

/** Whether a response reports an error, judging by the `type` of an actor's response or the first bytes of a well-known protocol. */
export function isErrorResponse(content: unknown): boolean {
  if (!ArrayBuffer.isView(content)) {
    const type = (content as { readonly type?: unknown } | null | undefined)?.type;
    return type === 'fail' || type === 'info' || type === 'error';
  }
  const { buffer, byteOffset, byteLength } = content;
  const head = Buffer.from(buffer, byteOffset, Math.min(byteLength, HEAD_BYTES)).toString('latin1');
  return ERRORS.some((error) => error.test(head));
}
