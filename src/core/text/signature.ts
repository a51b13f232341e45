import type { NodeId } from '../faults/fault.ts';
import { fnv1a } from './fnv1a.ts';

/**
 * A statement with a simulated digital signature. The signature is a plain hash, with no cryptography. It is still
 * unforgeable in a simulation, because correct nodes sign only as themselves, and the simulator lets a Byzantine node
 * re-sign only its own statements.
 */
export interface Signed<T> {
  /** The statement. */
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

/**
 * Returns a copy of a message that the Byzantine node `by` has altered, with that node's signatures recomputed. Other
 * nodes' signatures are unchanged, so altering their statements is detectable.
 */
export function recomputeSignatures(by: NodeId, message: unknown): unknown {
  if (typeof message !== 'object' || message === null || ArrayBuffer.isView(message)) return message;
  if (Array.isArray(message)) return message.map((part) => recomputeSignatures(by, part));
  const entries = Object.entries(message).map(
    ([name, part]) => [name, recomputeSignatures(by, part)] as const,
  );
  const copy: unknown = Object.fromEntries(entries);
  return isSigned(copy) && copy.by === by ? sign(by, copy.signed) : copy;
}

function isSigned(message: unknown): message is Signed<unknown> {
  return typeof message === 'object' && message !== null && 'signed' in message && 'signature' in message;
}

/** A 64-bit hash of the signer and the statement, made of two 32-bit FNV-1a hashes with different seeds. */
function signatureOf(by: unknown, statement: unknown): string {
  const text = `${by}\n${JSON.stringify(statement)}`;
  return [fnv1a(text), fnv1a(text, 0x1b873593)].map((hash) => hash.toString(16).padStart(8, '0')).join('');
}
