import { existsSync } from 'node:fs';
import type { ProgramToStart } from '../../../../core/function-test/run/hosts.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import type { LoadedTest } from '../../../../core/function-test/test-file/declared-tests.ts';
import type { TestSpec } from '../../../../core/spec/test-spec.ts';
import { ANTITHESIS_LIBRARY } from '../../../../core/world/program-lines.ts';
import type { RandomStream } from '../../../../core/world/random.ts';
import { type LinuxProvider, linuxProvider } from '../../../local/hosts/provider.ts';
import type { StartedPrograms } from '../../installed-programs/started-programs.ts';
import { currentRun } from '../current-run.ts';
import type { HostProvider, HostsListener } from '../host-provider.ts';
import { programFor, type Requested } from './program-for.ts';

/** Creates the provider of hosts on this machine, with support for Compose services. */
export async function openLinuxProvider(
  listener: HostsListener,
  random: RandomStream,
  started: StartedPrograms,
  { fileSystem, mayEnd }: Pick<LoadedTest, 'fileSystem' | 'mayEnd'>,
): Promise<HostProvider> {
  const here = () => currentRun.getStore()?.here();
  let mustNoteStub = existsSync(ANTITHESIS_LIBRARY);
  const resolveProgram = (requested: Requested) => {
    if (mustNoteStub) hosts.noteSdkStub();
    mustNoteStub = false;
    return programFor(requested, started);
  };
  const hosts: LinuxProvider<ProgramToStart> = await linuxProvider({
    ...listener,
    random,
    fileSystem,
    mayEnd,
    self: TESTER,
    here,
    folder: null,
    programFor: resolveProgram,
  });
  let images: TestSpec['images'];
  const services = new Set<string>();
  const compose: HostProvider['compose'] = async (files, options, pinnedImages) => {
    const { composeOn } = await import('./compose.ts');
    const composed = await composeOn(hosts, files, options, pinnedImages);
    images = { ...images, ...composed.images };
    for (const name of composed.names) services.add(name);
    return composed.names;
  };
  const execute: HostProvider['execute'] = async (host, program) => {
    if (!services.has(host)) return hosts.runToEnd(host, resolveProgram({ ...program, isCommand: true }));
    const { commandIn } = await import('./compose.ts');
    return hosts.runToEnd(host, commandIn(program));
  };
  return Object.assign(hosts, { compose, execute, images: () => images });
}
