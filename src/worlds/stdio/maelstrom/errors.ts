/** Maelstrom's error codes (doc/protocol.md). A definite error means that the request had no effect. Unknown codes are indefinite. */
const ERRORS: Readonly<Record<number, readonly [name: string, definite: boolean]>> = {
  0: ['timeout', false],
  1: ['node-not-found', true],
  10: ['not-supported', true],
  11: ['temporarily-unavailable', true],
  12: ['malformed-request', true],
  13: ['crash', false],
  14: ['abort', true],
  20: ['key-does-not-exist', true],
  21: ['key-already-exists', true],
  22: ['precondition-failed', true],
  30: ['txn-conflict', true],
};

export const KEY_DOES_NOT_EXIST = 20;
export const PRECONDITION_FAILED = 22;

/** The name of an error code, and whether the error is definite. */
export function errorOf(code: number): { readonly name: string; readonly definite: boolean } {
  const [name, definite] = ERRORS[code] ?? [`error ${code}`, false];
  return { name, definite };
}
