import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { nameOp } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import type { Operation } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';

type Token = number | bigint;

/** An operation and the fencing token that it received or presented. */
interface TokenUse {
  readonly op: Operation;
  readonly token: Token;
}

/**
 * Checks the fencing tokens of one lock. Tokens must be unique and increase from grant to grant. The resource
 * must not accept a write after one with a higher token, judged both by its responses and by real-time order.
 * Indeterminate writes are ignored.
 */
export function checkTokens(history: History, findings: Findings, ops: readonly Operation[]): void {
  const acknowledged = ops.filter((op) => op.outcome === 'ok');
  const grants = acknowledged
    .filter((op) => op.f === 'acquire')
    .map((op) => ({ op, token: grantedToken(history, op) }));
  const writes = acknowledged
    .filter((op) => op.f === 'write')
    .map((op) => ({ op, token: shownToken(history, op) }));
  reportRepeated(history, findings, grants);
  eachOvertaken(grants, (higher, { op, token }) => {
    const explain = () =>
      phrase`${tokensText(history, higher, { op, token })} The resource would reject the new holder and accept the old holder.`;
    findings.add('token-order', [higher.op.event, op.event], explain, op.key);
  });
  const reported = reportByAnswers(history, findings, writes);
  eachOvertaken(writes, (higher, { op, token }) => {
    if (reported.has(op)) return;
    const explain = () =>
      phrase`The resource accepted ${nameOp(history, higher.op.event)} with token ${String(higher.token)}. Later, it accepted ${nameOp(history, op.event)}
        with the lower token ${String(token)}. So a former holder of the lock wrote after its successor.`;
    findings.add('stale-write', [higher.op.event, op.event], explain, op.key);
  });
}

/**
 * Checks the grants that carry a fence. A fence must be greater than that of any grant that completed
 * earlier. It may be equal only if the same process has held the lock since then.
 */
export function checkFences(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  reentrant: boolean,
): void {
  const grants: TokenUse[] = [];
  /** The first grant for each process, holding period and fence. */
  const first = new Map<string, TokenUse>();
  const holdings = holdingsOf(ops, reentrant);
  for (const op of ops) {
    const token = op.f === 'acquire' && op.outcome === 'ok' ? numberIn(op.result, 'fence') : undefined;
    if (token === undefined || token === 0) continue;
    const grant = { op, token };
    grants.push(grant);
    const holding = `${op.process} ${holdings.get(op)} ${token}`;
    if (!first.has(holding)) first.set(holding, grant);
  }
  reportRepeated(history, findings, [...first.values()]);
  eachOvertaken(grants, (higher, { op, token }) => {
    const explain = () => tokensText(history, higher, { op, token });
    findings.add('token-order', [higher.op.event, op.event], explain, op.key);
  });
}

function tokensText(history: History, higher: TokenUse, lower: TokenUse): Phrase {
  return phrase`${nameOp(history, higher.op.event)} got token ${String(higher.token)}. Later, ${nameOp(history, lower.op.event)} got the lower token
    ${String(lower.token)}.`;
}

/**
 * Numbers each process's holding periods: for each acquire, how often the process had fully released the lock
 * before.
 */
function holdingsOf(ops: readonly Operation[], reentrant: boolean): ReadonlyMap<Operation, number> {
  const holdings = new Map<Operation, number>();
  const processes = new Map<number, { depth: number; ended: number }>();
  for (const op of ops) {
    const own = processes.get(op.process) ?? { depth: 0, ended: 0 };
    processes.set(op.process, own);
    if (op.f === 'acquire') holdings.set(op, own.ended);
    if (op.f === 'acquire' && op.outcome !== 'fail') own.depth = reentrant ? own.depth + 1 : 1;
    if (op.f === 'release' && op.outcome === 'ok' && own.depth > 0 && --own.depth === 0) own.ended++;
  }
  return holdings;
}

function grantedToken(history: History, op: Operation): Token {
  const token = tokenOf(op.result) ?? numberIn(op.result, 'token');
  if (token === undefined) throw malformed(history, op.event, 'a fencing token, which is a number');
  return token;
}

function shownToken(history: History, op: Operation): Token {
  const token = numberIn(op.argument, 'token');
  if (token === undefined) throw malformed(history, op.begin, 'an object with a number `token`');
  return token;
}

function numberIn(value: unknown, name: string): Token | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  return tokenOf((value as Readonly<Record<string, unknown>>)[name]);
}

/** An integer beyond 2^53 is recorded as text, or as a number that prints as the same digits. */
function tokenOf(value: unknown): Token | undefined {
  if (Number.isSafeInteger(value)) return value as number;
  if (typeof value !== 'number' && typeof value !== 'string') return undefined;
  if (/^-?\d{16,}$/.test(String(value))) return BigInt(String(value));
  return typeof value === 'number' ? value : undefined;
}

/** Reports the writes whose response says that they were accepted after a write with a higher token. */
function reportByAnswers(history: History, findings: Findings, writes: readonly TokenUse[]): Set<Operation> {
  const reported = new Set<Operation>();
  for (const { op, token } of writes) {
    const after = numberIn(op.result, 'after');
    if (after === undefined || after <= token) continue;
    reported.add(op);
    const before = writes.findLast((other) => other.token === after && other.op.begin < op.end)?.op;
    const explain = () => {
      const other = before === undefined ? 'a write' : nameOp(history, before.event);
      return phrase`The resource accepted ${nameOp(history, op.event)} with token ${String(token)}. Its response says that it had already accepted
        ${other} with the higher token ${String(after)}. So a former holder of the lock wrote after its successor.`;
    };
    findings.add(
      'stale-write',
      before === undefined ? [op.event] : [before.event, op.event],
      explain,
      op.key,
    );
  }
  return reported;
}

function reportRepeated(history: History, findings: Findings, grants: readonly TokenUse[]): void {
  const first = new Map<Token, Operation>();
  for (const { op, token } of grants) {
    const other = first.get(token);
    if (other === undefined) {
      first.set(token, op);
      continue;
    }
    const explain = () =>
      phrase`Two grants got token ${String(token)}, so the resource cannot tell their holders apart:
        ${nameOp(history, other.event)} and ${nameOp(history, op.event)}.`;
    findings.add('repeated-token', [other.event, op.event], explain, op.key);
  }
}

/**
 * Calls `report` for each operation that began after one with a higher token had completed. `all` must be in
 * invocation order.
 */
function eachOvertaken(all: readonly TokenUse[], report: (higher: TokenUse, lower: TokenUse) => void): void {
  const byEnd = all.slice().sort((a, b) => a.op.end - b.op.end);
  let done = 0;
  let highest: TokenUse | undefined;
  for (const each of all) {
    for (; byEnd[done]!.op.end < each.op.begin; done++)
      if (highest === undefined || byEnd[done]!.token > highest.token) highest = byEnd[done];
    if (highest !== undefined && highest.token > each.token) report(highest, each);
  }
}
