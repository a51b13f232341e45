import type { NodeId } from '../faults/fault.ts';

/**
 * A statement with a simulated digital signature, which the signer cannot deny and nobody can forge. It uses no cryptography:
 * nodes sign only in their own name, and the simulator enforces this for Byzantine nodes.
 */
export interface Signed<T> {
  readonly signed: T;
  readonly by: NodeId;
  readonly signature: string;
}

/** Signs a statement (JSON data) as node `by`, which must be the calling node. */
export function sign<T>(by: NodeId, statement: T): Signed<T> {
  return { signed: statement, by, signature: signatureOf(by, statement) };
}

/** Whether a message is a `Signed` statement with a valid signature. */
export function isAuthentic(message: unknown): message is Signed<unknown> {
  return isSigned(message) && message.signature === signatureOf(message.by, message.signed);
}

/** Re-signs the parts of a forged message that `by` had signed. The signatures of other nodes are left unchanged. */
export function signAgain(by: NodeId, message: unknown): unknown {
  if (typeof message !== 'object' || message === null || ArrayBuffer.isView(message)) return message;
  if (Array.isArray(message)) return message.map((part) => signAgain(by, part));
  const parts = Object.entries(message).map(([name, part]) => [name, signAgain(by, part)] as const);
  const copy: unknown = Object.fromEntries(parts);
  return isSigned(copy) && copy.by === by ? sign(by, copy.signed) : copy;
}

function isSigned(message: unknown): message is Signed<unknown> {
  return typeof message === 'object' && message !== null && 'signed' in message && 'signature' in message;
}

/** A 64-bit hash of the signer and the statement, from two runs of FNV-1a. */
function signatureOf(by: unknown, statement: unknown): string {
  const text = `${by}\n${JSON.stringify(statement)}`;
  return hash(text, 0x811c9dc5) + hash(text, 0x1b873593);
}

function hash(text: string, seed: number): string {
  let h = seed;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return (h >>> 0).toString(16).padStart(8, '0');
}
