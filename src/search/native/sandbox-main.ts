// The process that performs native runs inside a sandbox.
import { thrownBy } from '../../core/errors/thrown.ts';
import { resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import { performBatch } from './batch.ts';
import { isolate } from './isolate.ts';
import { watchLimits } from './limits.ts';
import type { BatchRequest, SandboxMessage } from './protocol.ts';
import { Subject } from './subject.ts';

/** The subjects of earlier batches, by their tests. */
const subjects = new Map<string, Subject>();
let isIsolated = false;

const send = (message: SandboxMessage): void => void process.send!(message);

process.on('disconnect', () => process.exit());
// A client library may fail after its run has ended, when its server is gone.
process.on('unhandledRejection', () => {}).on('uncaughtException', () => {});
process.on('message', async (request: BatchRequest) => {
  try {
    const spec = { ...request.spec, systemParameters: request.parameters, nemeses: [] };
    // Load the system first, because loading TypeScript may write to a cache.
    const registry = await registryWith(spec);
    if (!isIsolated) {
      isolate();
      watchLimits();
      isIsolated = true;
    }
    const key = JSON.stringify([spec.system, spec.systemParameters]);
    if (!subjects.has(key))
      subjects.set(key, new Subject(resolveSpec(spec, registry) as SystemTest, registry));
    const onProgress = (result: Awaited<ReturnType<typeof performBatch>>) =>
      send({ type: 'progress', result });
    send({ type: 'result', result: await performBatch(subjects.get(key)!, request, onProgress) });
  } catch (error) {
    send({
      type: 'unavailable',
      reason: thrownBy(error)
        .error.split('\n')[0]!
        .replace(/^\w*Error: /, ''),
    });
  }
});
