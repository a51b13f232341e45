// @module-tag slow
// @module-tag traced
import { expect, test } from 'vitest';
import { CALL } from '../../../../src/worlds/traced/trace/calls.ts';
import { program, TRACING } from '../../../suite/requirements.ts';
import { keyValueSystem } from '../../node/servers/key-value.ts';
import { runServers } from '../../node/servers/run-servers.ts';

test.runIf(TRACING.isMet() && program('perl').isMet())(
  'the error for a server that dies before it is ready names its signal and the refused calls, except routine probes',
  async () => {
    const command = [
      'perl',
      '-e',
      `syscall(${CALL.clone3}); syscall(${CALL.keyctl}); getppid() for 1..200; kill 'SEGV', $$`,
    ];
    const more = `processes: () => [{ name: 'server', command: ${JSON.stringify(command)} }],`;
    await expect(runServers(keyValueSystem({ more }), '', { world: 'virtual' })).rejects.toThrow(
      /server was ended by SIGSEGV before it was ready: it printed nothing; system calls that Momus had refused: keyctl/,
    );
  },
);
