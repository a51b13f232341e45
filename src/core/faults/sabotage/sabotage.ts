/** Sabotage of the disk of a host. */
export const DISK_SABOTAGE = ['ignore-fsync', 'old-data', 'empty-data'] as const;

/**
 * Ways to sabotage an operation: `twice` executes it twice; `skip` returns a fixed result and `stale` the
 * previous result, without executing it.
 */
export const OPERATION_SABOTAGE = ['twice', 'skip', 'stale'] as const;

export type DiskSabotageKind = (typeof DISK_SABOTAGE)[number];

/** The target that stands for every host. */
export const ALL_HOSTS = '*';

/**
 * A defect that mutation testing injects on purpose, and that a good test should detect. Unlike a fault, no
 * system is expected to tolerate it.
 */
export interface Sabotage {
  /** `observe` changes nothing; the run only reports what could be sabotaged. */
  readonly kind: DiskSabotageKind | (typeof OPERATION_SABOTAGE)[number] | 'observe';
  /** A host, or the name of an operation. */
  readonly target: string;
  /** The result of a skipped operation, as JSON. Default: the operation's argument. */
  readonly result?: string | undefined;
}

/** One moment at which a sabotage changed the run. */
export interface SabotageEffect {
  /** Virtual time, ns. */
  readonly at: number;
  /** The host whose disk lost changes. */
  readonly host?: string | undefined;
  /** The number of lost changes, or 1 for an operation. */
  readonly count: number;
}

/** The effects of a sabotage in one run. Plain data; it is kept beside the history, so that checkers cannot see it. */
export interface SabotageLog {
  /** The hosts that ran programs. */
  readonly hosts: readonly string[];
  readonly effects: readonly SabotageEffect[];
  /** Calls of fsync that were ignored, or operations that were chosen for sabotage. */
  readonly attempts: number;
}

export function isDiskSabotage(kind: string): kind is DiskSabotageKind {
  return DISK_SABOTAGE.some((each) => each === kind);
}

/** Formats a sabotage for specs and the command line: `old-data:db`, `skip:put=200`. */
export function formatSabotage({ kind, target, result }: Sabotage): string {
  if (kind === 'observe') return kind;
  const escaped = target.replaceAll('%', '%25').replaceAll('=', '%3D');
  return `${kind}:${escaped}${result === undefined ? '' : `=${result}`}`;
}

/** Parses the output of `formatSabotage`. Returns undefined if the text is invalid. */
export function parseSabotage(text: string): Sabotage | undefined {
  if (text === 'observe') return { kind: text, target: ALL_HOSTS };
  const [, name, escaped = '', result] = /^([a-z-]+):([^=]+)(?:=(.+))?$/s.exec(text) ?? [];
  const kind = [...DISK_SABOTAGE, ...OPERATION_SABOTAGE].find((each) => each === name);
  if (kind === undefined || (result !== undefined && (kind !== 'skip' || !isJson(result)))) return undefined;
  return { kind, target: escaped.replaceAll('%3D', '=').replaceAll('%25', '%'), result };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
