import { expect, onTestFinished, test, vi } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registry } from '../../../src/run/registry.ts';
import { noCounts } from '../../../src/search/native/protocol.ts';
import { Sandbox } from '../../../src/search/native/sandbox.ts';
import { NativeSearch } from '../../../src/search/native/search.ts';

test('a batch does not pass if the run that examines its timeout crashes', async () => {
  const { spec } = resolveSpec({ system: 'etcd', workload: 'compare', world: 'virtual', seed: 1 }, registry);
  const failure = { key: 'timeout', commands: [], spec, events: [], text: '', doubt: 'a request timed out' };
  const result = { counts: noCounts(), doubts: [], failure };
  const sandbox = vi.spyOn(Sandbox.prototype, 'perform').mockResolvedValue({ how: 'done', result } as never);
  onTestFinished(() => sandbox.mockRestore());
  const crash = {
    state: 'crashed',
    seed: 1,
    error: 'out of memory',
    blame: 'machine',
    run: undefined,
  } as const;
  const search = new NativeSearch(new AbortController().signal);
  expect(await search.perform({ spec, parameters: {}, seen: [] }, undefined, async () => crash)).toEqual(
    crash,
  );
});
