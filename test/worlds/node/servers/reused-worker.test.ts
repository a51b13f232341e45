// @module-tag slow
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { keyValueSystem } from './key-value.ts';
import { runServers } from './run-servers.ts';

const SHORT = { timeLimit: SECOND, rate: 30 };

/** A system whose clients' process runs `code` while requests are in flight, and then fails. */
function disruptive(code: string): string {
  return keyValueSystem({
    onWrite: 'return',
    more: `async bootstrap(cluster) {
      await cluster.start('n1');
      await cluster.ready('n1');
      const url = 'http://' + cluster.nodes[0].address + ':8080/';
      fetch(url, { method: 'PUT', body: '1' });
      await fetch(url);
      fetch(url);
      ${code};
      throw new Error('disrupted');
    }`,
  });
}

const PATCHES = `
  Response.prototype.json = async () => 7;
  Object.getPrototypeOf(globalThis[Symbol.for('undici.globalDispatcher.1')]).dispatch = () => {};
  Object.prototype.signal = AbortSignal.abort();
  Buffer.prototype.latin1Slice = () => '';
  globalThis.fetch = globalThis.URL = null`;

test('a run has the fingerprint that it has in a new process, whatever earlier clients did in its worker', async () => {
  const system = keyValueSystem();
  const fingerprint = async (listeners = {}): Promise<string> =>
    (await runServers(system, 'kill:interval=600ms,duration=100ms', SHORT, listeners)).outcome.fingerprint;
  // A run with flags for Node gets a process of its own.
  const expected = await fingerprint({ nodeFlags: [] });
  await expect(runServers(disruptive(PATCHES), '', SHORT)).rejects.toThrow('disrupted');
  await expect(runServers(disruptive('process.exit(3)'), '', SHORT)).rejects.toThrow('ended with code 3');
  expect(await fingerprint()).toBe(expected);
});
