import { DISK, THREAD_POOL } from '../outcome.ts';
import { blockerOf, isBoundary, type Step } from './timeline.ts';
import type { Actor, ReportedCall } from './trial-report.ts';

const MAX_PARAMETER = 40;
const ID_PREFIX = 8;

/** A quoted text, which has no placeholders, or a placeholder of PostgreSQL or MySQL. */
const PLACEHOLDER = /'(?:[^']|'')*'|"[^"]*"|\$(\d+)|\?/g;

export function reportedCall(step: Step, steps: readonly Step[], isKey: boolean): ReportedCall {
  const { actor, to, result, duration = 0, delay, source } = step;
  const blocker = isKey ? blockerOf(step, steps) : undefined;
  const waited = seconds(duration - (delay?.length ?? 0));
  return {
    by: actor,
    to,
    text:
      to === DISK && step.effect === 'write'
        ? step.text.replace(/^open .*/, '$& for writing')
        : statementOf(step),
    result: resultOf(step),
    ...(result?.error !== undefined && { isError: true }),
    ...(step.disturbance !== undefined && { disturbance: disturbanceOf(step) }),
    ...(blocker && {
      wait: `waited ${waited} for ${blocker.heldAt === 'commit' ? 'the commit' : 'a lock'} of ${nameOfActor(blocker.actor)}`,
    }),
    ...(isKey && step.isOutsideTransaction && { isOutsideTransaction: true }),
    ...(isBoundary(step) && { isBoundary: true }),
    ...(isKey && { isKey }),
    source: isKey ? source : source.slice(0, 1).map(({ excerpt: _, ...line }) => line),
  };
}

export function nameOfActor(actor: Actor): string {
  return actor === 'bg' ? 'background work' : actor === '?' ? 'one request' : actor;
}

/** A call's text with its parameters in place of their placeholders. It is for reading, so quotes are not escaped. */
export function statementOf(
  { text, parameters = [], to }: Step,
  format: (value: unknown) => string = literalOf,
): string {
  if (to === THREAD_POOL) return `${text} in the thread pool`;
  // The parameters of a pipeline are those of its last statement.
  const start =
    parameters.length === 0
      ? text.length
      : text.replace(PLACEHOLDER, (all) => '_'.repeat(all.length)).lastIndexOf('; ') + 1;
  const isNumbered = /\$\d/.test(text);
  let next = 0;
  const filled = text.slice(start).replace(PLACEHOLDER, (all, number?: string) => {
    const i = number !== undefined ? Number(number) - 1 : all === '?' && !isNumbered ? next++ : -1;
    return i in parameters ? format(parameters[i]) : all;
  });
  return text.slice(0, start) + filled;
}

function literalOf(value: unknown): string {
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return String(value);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  // PostgreSQL's clients send numbers as text.
  if (/^-?(0|[1-9]\d{0,14})(\.\d+)?$/.test(text)) return text;
  // The beginning of an ID or a token is enough to recognize it.
  if (/^(?=.*(\d|[a-z][A-Z]))[\w.=+/%-]{24,}…?$/.test(text)) return `'${text.slice(0, ID_PREFIX)}…'`;
  return `'${text.length > MAX_PARAMETER ? `${text.slice(0, MAX_PARAMETER - 1)}…` : text}'`;
}

function resultOf(step: Step): string {
  const { rows, text, error } = step.result ?? {};
  if (error !== undefined) return error;
  if (isBoundary(step) && step.text.toLowerCase().startsWith(text?.toLowerCase() ?? '')) return '';
  if (text !== undefined) return text;
  return rows === undefined ? '' : `${rows} ${rows === 1 ? 'row' : 'rows'}`;
}

function disturbanceOf({ disturbance, heldAt, isAhead, delay, hasExited, from, to }: Step): string {
  const exit = hasExited ? `; ${from} exited and was restarted` : '';
  if (disturbance === 'kill') return `${from} was killed just before this call`;
  if (disturbance === 'lost-response') return `this call took effect, but its response was lost${exit}`;
  if (disturbance === 'failed-call')
    return `this call failed with ${to === DISK ? 'a disk error' : 'a broken connection'}${exit}`;
  const others =
    delay?.meanwhile.map((actor) => (actor === '?' ? 'the other request' : nameOfActor(actor))) ?? [];
  const length = delay === undefined || delay.length < 1e9 ? '' : ` for ${seconds(delay.length)}`;
  if (isAhead && others.length > 0)
    return `this call was delayed${length} until ${others.join(' and ')} had sent a call behind it on the same connection`;
  const during = others.length === 0 ? '' : ` while ${others.join(' and ')} ran`;
  return `${heldAt === undefined ? 'this call' : `its ${heldAt}`} was delayed${length}${during}`;
}

export function seconds(nanos: number): string {
  return `${Number((nanos / 1e9).toFixed(1))} s`;
}
