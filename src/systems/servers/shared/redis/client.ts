import type { Redis } from 'ioredis';
import type { Completion, Invocation, NodeLocation, ServerClientContext } from '../../toolkit.ts';
import { paddedJson } from '../padding.ts';
import { type Attempt, ServerClient } from '../server-client.ts';
import { REDIS_ERRORS } from './errors.ts';

/** How long `WAIT` and `WAITAOF` wait, in ms. */
const WAIT_TIMEOUT = 1_000;

/** A Lua script for compare-and-set. A key that was never written compares equal to `null`. */
const COMPARE_AND_SET =
  "if (redis.call('get', KEYS[1]) or 'null') == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) return 1 else return 0 end";

type ListStep = readonly [f: 'r' | 'append', key: unknown, element: unknown];

/** Finds the server that stores a key. */
export interface Locator {
  /** Returns an open connection to the server that stores `key`, according to `node`. */
  locate(node: NodeLocation, key: string): Promise<Redis>;
  /** Discards a connection after an error. */
  forget(redis: Redis): void;
  close(): void;
}

export interface RedisClientOptions {
  /** How many replicas must have a write before it counts as acknowledged (`WAIT`). */
  readonly wait: number;
  /** The number of keys over which the set is spread, so that it spans several servers. */
  readonly parts: number;
  /** Whether a write counts only once `WAITAOF` has confirmed its sync. Servers before 7.2 lack that command. */
  readonly waitsForSync?: boolean;
  /** The maximum padding of a register's value, in bytes. */
  readonly padding?: number;
}

/** A client for registers, a set and lists. Each command is sent once, without retries, to the server that the locator finds. */
export class RedisClient extends ServerClient {
  private readonly locator: Locator;
  private readonly options: RedisClientOptions;
  private hasWaitAof = true;

  constructor(context: ServerClientContext, locator: Locator, options: RedisClientOptions) {
    super(context, REDIS_ERRORS);
    this.locator = locator;
    this.options = options;
  }

  async close(): Promise<void> {
    this.locator.close();
  }

  protected async perform({ f, key, value }: Invocation, attempt: Attempt): Promise<Completion> {
    const register = `register/${key}`;
    // Do not pad `null`: the script compares an unwritten register with the plain string `null`.
    const encode = (content: unknown) => paddedJson(content, content === null ? 0 : this.options.padding);
    switch (f) {
      case 'read':
        return { type: 'ok', value: key === undefined ? await this.readSet() : await this.read(register) };
      case 'write':
        return this.performWrite(register, attempt, (redis) => redis.set(register, encode(value)));
      case 'cas': {
        const [from, to] = (value as readonly unknown[]).map(encode);
        return this.performWrite(register, attempt, async (redis) => {
          const swapped = await redis.eval(COMPARE_AND_SET, 1, register, from!, to!);
          return swapped === 1 ? 'done' : 'mismatch';
        });
      }
      case 'add': {
        const part = `set/${(value as number) % this.options.parts}`;
        return this.performWrite(part, attempt, (redis) => redis.sadd(part, String(value)));
      }
      case 'txn':
        return this.transact(value as readonly ListStep[], attempt);
      default:
        throw new Error(`Redis does not serve ${f}`);
    }
  }

  /** A single step is sent without `MULTI`, since a server may route or order plain commands differently. */
  private async transact(steps: readonly ListStep[], attempt: Attempt): Promise<Completion> {
    const commands = steps.map(([f, key, element]): [string, ...string[]] =>
      f === 'r' ? ['LRANGE', `{list}/${key}`, '0', '-1'] : ['RPUSH', `{list}/${key}`, String(element)],
    );
    let replies: unknown[] = [];
    const send = async (redis: Redis) => {
      replies = commands.length === 1 ? [await redis.call(...commands[0]!)] : await multi(redis, commands);
    };
    if (steps.every(([f]) => f === 'r')) await this.withServer('{list}', send);
    else {
      const completion = await this.performWrite('{list}', attempt, send);
      if (completion.type !== 'ok') return completion;
    }
    const value = steps.map(([f, key, element], i) => [
      f,
      key,
      f === 'r' ? (replies[i] as string[]).map(Number) : element,
    ]);
    return { type: 'ok', value };
  }

  private async read(key: string): Promise<unknown> {
    const text = await this.withServer(key, (redis) => redis.get(key));
    return text === null ? null : JSON.parse(text);
  }

  private async readSet(): Promise<number[]> {
    const elements: string[] = [];
    for (let part = 0; part < this.options.parts; part++) {
      const key = `set/${part}`;
      elements.push(...(await this.withServer(key, (redis) => redis.smembers(key))));
    }
    return elements.map(Number);
  }

  /** Performs a write, then waits for its sync and for replicas, as the options require. */
  private performWrite(
    key: string,
    attempt: Attempt,
    write: (redis: Redis) => Promise<unknown>,
  ): Promise<Completion> {
    const { wait } = this.options;
    return this.withServer(key, async (redis): Promise<Completion> => {
      attempt.changes = true;
      if ((await write(redis)) === 'mismatch') return { type: 'fail', error: 'mismatch' };
      attempt.tookEffect = true;
      if (this.options.waitsForSync && !(await this.isSynced(redis)))
        return { type: 'info', error: 'not-synced' };
      if (wait === 0 || (await redis.wait(wait, WAIT_TIMEOUT)) >= wait) return { type: 'ok' };
      return { type: 'info', error: 'too-few-replicas' };
    });
  }

  private async isSynced(redis: Redis): Promise<boolean> {
    if (!this.hasWaitAof) return true;
    try {
      const [local] = (await redis.call('WAITAOF', 1, 0, WAIT_TIMEOUT)) as [number, number];
      return local === 1;
    } catch (error) {
      if (!(error as Error).message.startsWith('ERR unknown command')) throw error;
      this.hasWaitAof = false;
      return true;
    }
  }

  private async withServer<T>(key: string, command: (redis: Redis) => Promise<T>): Promise<T> {
    const redis = await this.locator.locate(this.node, key);
    try {
      return await command(redis);
    } catch (error) {
      this.locator.forget(redis);
      throw error;
    }
  }
}

/** Runs commands in one transaction. They are sent only after `MULTI` has succeeded, since they would otherwise run one by one. */
async function multi(redis: Redis, commands: readonly [string, ...string[]][]): Promise<unknown[]> {
  await redis.call('MULTI');
  await Promise.all(commands.map((command) => redis.call(...command)));
  const replies = await redis.call('EXEC');
  // Redis does not roll back, so the error of one command must not count as a definite failure.
  if (!Array.isArray(replies) || replies.some((reply) => reply instanceof Error))
    throw new Error(`EXEC returned ${String(replies)}`);
  return replies;
}
