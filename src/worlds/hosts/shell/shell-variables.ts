import { NOT_STORED } from '../../../core/spec/secrets.ts';
import type { UsedVariables } from '../../../core/spec/test-spec.ts';
import { recordRead } from './read-secrets.ts';

/**
 * A marker that is recorded, as an unset variable, once a run has enumerated its environment. Replays of that run then
 * list only recorded variables.
 */
const ALL_OTHERS = '*';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * A pseudo-variable that records the name of the project's root directory. Compose names containers after that directory, and a
 * clone of the project may have a different name.
 */
export const PROJECT_DIRECTORY = '(project directory)';

/**
 * The shell's variables as one run sees them. Recorded values take precedence, and every read is
 * recorded.
 */
export class ShellVariables {
  private readonly shell: Environment;
  private readonly recorded: ReadonlyMap<string, string | null>;
  private readonly used = new Map<string, string | null>();
  /** Secrets that the recorded run had but this shell lacks. */
  private readonly missingSecrets = new Set<string>();

  /** `recorded` holds the spec's variables if the run is a replay. */
  constructor(shell: Environment, recorded: UsedVariables = {}) {
    this.shell = shell;
    this.recorded = new Map(Object.entries(recorded));
  }

  /** Returns a variable's value without recording it. */
  peek(name: string): string | undefined {
    const recorded = this.recorded.get(name);
    if (recorded !== undefined && recorded !== NOT_STORED) return recorded ?? undefined;
    return Object.hasOwn(this.shell, name) ? this.shell[name] : undefined;
  }

  isRecorded(name: string): boolean {
    return this.recorded.has(name);
  }

  read(name: string): string | undefined {
    const value = this.peek(name);
    if (value === undefined && this.recorded.get(name) === NOT_STORED) this.missingSecrets.add(name);
    this.used.set(name, value === undefined ? null : recordRead(name, value));
    return value;
  }

  /** Returns the names that an enumeration may list. They are sorted, since their order differs between shells. */
  list(): string[] {
    this.used.set(ALL_OTHERS, null);
    const shellNames = this.recorded.has(ALL_OTHERS) ? [] : Object.keys(this.shell);
    const names = new Set([...shellNames, ...this.recorded.keys()]);
    names.delete(PROJECT_DIRECTORY);
    return [...names].filter((name) => this.recorded.get(name) !== null).sort();
  }

  /**
   * Returns the variables to store in the run's spec, merged with the variables that Compose files read. Returns undefined if no
   * variable was read.
   */
  toStore(composeVariables: UsedVariables = {}): UsedVariables | undefined {
    const variables = { ...Object.fromEntries(this.used), ...composeVariables };
    return Object.keys(variables).length === 0 ? undefined : variables;
  }

  /** Returns a usage error if a replay lacks a secret. */
  mistake(): string | undefined {
    if (this.missingSecrets.size === 0) return undefined;
    return `the recorded run read ${[...this.missingSecrets].join(', ')} from its shell, and Momus stores no value that looks like a secret: set it in this shell, or give it a value under "variables" in the spec`;
  }
}
