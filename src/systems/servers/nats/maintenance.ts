import type { IntegrityCheck, MaintenanceOperation, NodeLocation } from '../toolkit.ts';
import { ask, connect, JetStreamError } from './connection.ts';

/** The request timeout, in ms. */
const REQUEST_TIMEOUT = 2_000;

const STREAM_NOT_FOUND = '10059';

/** Operations of JetStream's administration API. */
export function maintenanceOf(stream: string): Readonly<Record<string, MaintenanceOperation>> {
  return {
    'step-down': {
      about: 'makes the leader of the stream step down',
      needsPeers: true,
      async run(node) {
        await request(node, `STREAM.LEADER.STEPDOWN.${stream}`);
      },
    },
    'update-stream': {
      about: 'changes the description of the stream',
      async run(node, { random }) {
        const { config } = await request<{ readonly config: object }>(node, `STREAM.INFO.${stream}`);
        await request(node, `STREAM.UPDATE.${stream}`, {
          ...config,
          description: `update ${random.int(1e6)}`,
        });
      },
    },
  };
}

export function integrityOf(stream: string): Readonly<Record<string, IntegrityCheck>> {
  return {
    'stream-exists': {
      about: 'the stream that was created at the start still exists',
      async check(nodes) {
        const errors: unknown[] = [];
        for (const node of nodes) {
          try {
            await request(node, `STREAM.INFO.${stream}`);
            return null;
          } catch (error) {
            errors.push(error);
          }
        }
        const isMissing = (error: unknown) =>
          error instanceof JetStreamError && error.code === STREAM_NOT_FOUND;
        if (errors.every(isMissing)) return `every server reports that the stream ${stream} does not exist`;
        throw errors.find((error) => !isMissing(error));
      },
    },
  };
}

/** Calls the JetStream API over a new connection. */
export async function request<T>(node: NodeLocation, subject: string, body: object = {}): Promise<T> {
  const connection = await connect(node);
  try {
    return await ask<T>(connection, `$JS.API.${subject}`, body, { timeout: REQUEST_TIMEOUT });
  } finally {
    await connection.close();
  }
}
