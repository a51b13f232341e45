import { type ExecaError, execa } from 'execa';
import { lastLines } from '../../../servers/crash-cause.ts';

/** A container engine, used only to build, pull and store images. Its methods reject with an `EngineError`. */
export interface Engine {
  readonly client: string;
  /** The version of the engine, not of its client. */
  readonly version: string;
  /** Looks up an image by name. Returns undefined if the engine does not have it. */
  find(name: string): Promise<EngineImage | undefined>;
  pull(name: string): Promise<void>;
  /** Exports an image to an archive. */
  save(image: EngineImage, file: string): Promise<void>;
  /** Builds an image from a Dockerfile, with the flags of `docker build`. Null if the engine cannot build. */
  readonly build: ((name: string, flags: readonly string[], input?: string) => Promise<void>) | null;
}

/** An image in the engine's local store. */
export interface EngineImage {
  /** The engine's image ID, without `sha256:`. */
  readonly id: string;
  /** The image's registry digests, such as `postgres@sha256:...`. */
  readonly digests: readonly string[];
  /** The name under which it was looked up. */
  readonly name: string;
}

/** A failed engine command. The message is the end of its output. */
export class EngineError extends Error {}

const LAST_LINES = 8;

interface ClientOptions {
  readonly input?: string | undefined;
  /** Timeout in ms. Default: none. */
  readonly timeout?: number;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs a client command and returns its output. Rejects with an `EngineError`. */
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
