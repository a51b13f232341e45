import { type ExecaError, execa } from 'execa';
import { lastLines } from '../../../servers/last-words.ts';

/** A container engine: it builds, pulls and holds images, and runs nothing. Its methods reject with an `EngineError`. */
export interface Engine {
  readonly client: string;
  /** Of the engine itself, not of its client. */
  readonly version: string;
  /** The image that it has under a name; undefined: none. */
  find(name: string): Promise<HeldImage | undefined>;
  pull(name: string): Promise<void>;
  /** Writes an image that it has into an archive. */
  save(image: HeldImage, file: string): Promise<void>;
  /** Builds an image by a Dockerfile; null: it can't. `flags` are those of `docker build`. */
  readonly build: ((name: string, flags: readonly string[], input?: string) => Promise<void>) | null;
}

export interface HeldImage {
  /** Its digest without `sha256:`, by which the engine knows it. */
  readonly id: string;
  /** Names with digests under which registries have it: `postgres@sha256:...` */
  readonly digests: readonly string[];
  /** The name by which the engine was asked for it. */
  readonly name: string;
}

/** A request that an engine refused, with the end of its message. */
export class EngineError extends Error {}

const LAST_LINES = 8;

interface ClientOptions {
  readonly input?: string | undefined;
  /** ms; default: none. */
  readonly timeout?: number;
  /** Variables besides those of this process. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs a command of a client and gives its output. Rejects with an `EngineError`. */
export async function runClient(
  client: string,
  args: readonly string[],
  { input, timeout = 0, env = {} }: ClientOptions = {},
): Promise<string> {
  try {
    const { stdout } = await execa(client, args, {
      timeout,
      env,
      ...(input === undefined ? { stdin: 'ignore' } : { input }),
    });
    return stdout;
  } catch (error) {
    const { stderr, stdout, shortMessage } = error as ExecaError;
    const last = lastLines(`${stdout ?? ''}\n${stderr ?? ''}`, LAST_LINES);
    throw new EngineError(last.length === 0 ? shortMessage : last.join('\n  '), { cause: error });
  }
}
