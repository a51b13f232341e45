/** A URL pattern for Momus's own files, except the built-in systems, which count as user code. */
const MOMUS = `^${new URL('../../../', import.meta.url).href.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}(?!src/systems/)`;

/** URL patterns that steps skip: Momus, the code it evaluates in realms, Node's library, VS Code's expressions and compilers. */
export const NON_USER_SCRIPTS = [
  MOMUS,
  '^evalmachine\\.<anonymous>$',
  '^node:',
  '\\.cdp$',
  '/node_modules/(esbuild|tsx|typescript)/',
] as const;

const HIDDEN = new RegExp(NON_USER_SCRIPTS.slice(0, 2).join('|'));
const NON_USER = new RegExp(NON_USER_SCRIPTS.join('|'));

export interface Script {
  readonly scriptId: string;
  readonly url: string;
  readonly isModule?: boolean;
}

/** A stack frame: of the paused stack (with `location`), or of an async stack trace (with `scriptId`). */
export interface Frame {
  readonly functionName: string;
  readonly location?: {
    readonly scriptId: string;
    readonly lineNumber: number;
    readonly columnNumber: number;
  };
  readonly scriptId?: string;
}

export interface StackTrace {
  readonly callFrames: readonly Frame[];
  readonly parent?: StackTrace;
}

/** Tracks a run's scripts, to distinguish user code from Momus's. */
export class KnownScripts {
  /** URLs by script id. V8 does not report some of Node's scripts. */
  private readonly urls = new Map<string, string>();
  /** Modules whose link-time stop has not happened yet. */
  private readonly unlinked = new Set<string>();

  /** Records a script that V8 has reported. Returns false if it is Momus's and should be hidden from debuggers. */
  add({ scriptId, url, isModule }: Script): boolean {
    this.urls.set(scriptId, url);
    if (isModule) this.unlinked.add(scriptId);
    return !HIDDEN.test(url);
  }

  /** Whether a frame is in user code. Ignores the extra stop that V8 makes when it links a module. */
  isReached(frame: Frame): boolean {
    const url = this.urlOf(frame) ?? '';
    if (url === '' || NON_USER.test(url)) return false;
    const { scriptId, lineNumber, columnNumber } = frame.location!;
    return lineNumber + columnNumber > 0 || !this.unlinked.delete(scriptId);
  }

  /** Removes Momus's frames from a stack, and the frames of the Node process that called Momus. */
  withoutMomus<F extends Frame>(frames: readonly F[]): readonly F[] {
    const outermost = frames.findLastIndex((frame) => !this.isShown(frame));
    return frames
      .slice(0, outermost < 0 ? undefined : outermost)
      .filter((frame, i) => this.isShown(frame) && !this.isEntry(frame, frames[i + 1]));
  }

  /** Removes Momus's frames from an async stack trace and its parents. */
  withoutMomusFrames({ callFrames, parent, ...rest }: StackTrace): StackTrace {
    return {
      ...rest,
      callFrames: this.withoutMomus(callFrames),
      ...(parent && { parent: this.withoutMomusFrames(parent) }),
    };
  }

  private isShown(frame: Frame): boolean {
    const url = this.urlOf(frame);
    return url !== undefined && !HIDDEN.test(url);
  }

  /** Whether a frame is a `node:vm` function that Momus called to enter a realm. */
  private isEntry(frame: Frame, caller: Frame | undefined): boolean {
    return this.urlOf(frame) === 'node:vm' && caller !== undefined && !this.isShown(caller);
  }

  private urlOf({ location, scriptId = location?.scriptId }: Frame): string | undefined {
    return this.urls.get(scriptId!);
  }
}
