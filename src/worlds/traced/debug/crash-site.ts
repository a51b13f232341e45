import { CRASH_SIGNALS } from '../../../../histories/excuses.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { TOP_FRAMES } from '../../servers/bug-report.ts';
import { bitOf } from '../kernel/signals.ts';
import {
  type Caller,
  type Frame,
  frameName,
  type Position,
  positionOf,
  stackAt,
} from '../sites/call-stack.ts';
import { blockedBy } from '../trace/signal-mask.ts';

/** The depth of abort(3), which cannot be recognized in a stripped, static program. */
const ABORT_FRAMES = 3;
/** Deep enough to get past the C library and a short recursion. */
const MAX_DEPTH = 64;

/** Unrelated crashes end in these libraries and functions. The variant of a string function also depends on the CPU. */
const RUNTIME_LIBRARY = /^(libc|libpthread|libstdc\+\+|libc\+\+(abi)?|libgcc_s|ld)[.-]/;
const RUNTIME_FUNCTION =
  /^(__|_start$|(abort|raise|gsignal|kill|pthread_kill|syscall)$|runtime\.|std::(terminate|process::abort|sys::))/;

/** The suffixes of the copies and parts of a function that an optimizer has made. */
const CLONE_SUFFIX = /\.(cold|isra|constprop|part|lto_priv|llvm)\b.*/;

/** Where a signal came from: a faulting instruction, a call such as raise(3), or another process. */
export type SignalOrigin = 'fault' | 'self' | 'other';

/** Tracks where a thread has crashed. A handler may catch the signal first, and then raise it again or abort. */
export class CrashSite {
  private caught: { readonly signal: number; readonly origin: SignalOrigin; readonly at: Position } | null =
    null;

  /** Call this before a handler runs. It does not unwind, because a JVM handles thousands of faults. */
  onHandler(thread: Caller, signal: number, origin: SignalOrigin): void {
    if (!CRASH_SIGNALS.has(signal) || (this.caught !== null && origin === 'self')) return;
    this.caught = { signal, origin, at: positionOf(thread) };
  }

  onHandlerReturn(): void {
    this.caught = null;
  }

  /** The top frames of a thread that a signal is about to kill. Empty if the thread has not caused the signal. */
  framesAtDeath(thread: Caller, signal: number, origin: SignalOrigin): string[] {
    const { caught } = this;
    // A handler that has left through siglongjmp(3) no longer blocks its signal.
    const isInHandler =
      caught !== null &&
      (caught.signal === signal || (bitOf(caught.signal) & blockedBy(thread.tracee)) !== 0n);
    const site = isInHandler && origin === 'self' ? caught : { origin, at: positionOf(thread) };
    return framesAt(thread, site);
  }
}

/** The top frames that name a crash at a position. Empty if the thread has not caused the signal. */
export function framesAt(
  thread: Caller,
  site: { readonly origin: SignalOrigin; readonly at: Position },
): string[] {
  if (site.origin === 'other') return [];
  const frames = outside(() => stackAt(thread, site.at, MAX_DEPTH));
  const isOverflow = frames.length === MAX_DEPTH && thread.read(site.at.sp - 256, 1).length === 0;
  // A stack can overflow in any function that the recursion calls, so name the recursion itself.
  if (isOverflow)
    return namesOf(frames.slice(MAX_DEPTH / 2))
      .sort()
      .slice(0, TOP_FRAMES);
  const hidesAbort = site.origin === 'self' && frames[0]?.function === null && !isRuntime(frames[0]);
  if (hidesAbort && frames.length <= ABORT_FRAMES) return [];
  return namesOf(frames).slice(0, TOP_FRAMES + (hidesAbort ? ABORT_FRAMES : 0));
}

/** The distinct names of the program's own frames, innermost first. */
function namesOf(frames: readonly Frame[]): string[] {
  const own = frames.filter((frame) => !isRuntime(frame));
  return [
    ...new Set(
      own.map((frame) =>
        frame.function === null ? frameName(frame) : frameName(frame).replace(CLONE_SUFFIX, ''),
      ),
    ),
  ];
}

function isRuntime(frame: Frame): boolean {
  return RUNTIME_LIBRARY.test(frame.module) || RUNTIME_FUNCTION.test(frameName(frame));
}
