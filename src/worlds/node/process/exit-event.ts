import type { Untyped } from '../realm/internals.ts';

/** Exit code of a process whose top-level await was still pending when nothing was left to happen. */
const STILL_AWAITS = 13;

/** Whether listeners of `exit` get that code. Earlier versions set it only then. */
const IS_IN_EVENT = Number.parseInt(process.versions.node, 10) >= 22;

/** Emits `exit` in a process in which nothing is left to happen; `isUnfinished`: a top-level await is pending. */
export function emitExit(process: Untyped, isUnfinished: boolean): void {
  if (isUnfinished && IS_IN_EVENT) process.exitCode ??= STILL_AWAITS;
  process._exiting = true;
  process.emit('exit', process.exitCode ?? 0);
  if (isUnfinished) process.exitCode ??= STILL_AWAITS;
}
