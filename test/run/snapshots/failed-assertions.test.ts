// @module-tag slow
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { built, expectCrash, testWithBug } from '../../cli/planted-bug.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const hasSnapshots = (await whyNoVirtualTime()) === undefined && process.arch === 'x64';
const temporary = temporaryFolder();

test.skipIf(!hasSnapshots)(
  'a full run does not hide an assertion that fails in the copy of a snapshot',
  { tags: ['needs-x64'] },
  async () => {
    const patch = `
      const { Channel } = await import(${built('run/snapshots/channel.js')});
      const { take } = Channel.prototype;
      Channel.prototype.take = function () {
        const job = take.call(this);
        return this.isInFork ? { ...job, task: { ...job.task, seed: 2 } } : job;
      };`;
    const answer = await testWithBug(temporary('project'), patch, '--crash-points');
    expectCrash(answer, 'a snapshot continues with the same function test');
    expect(answer.stderr).toContain('MOMUS_SNAPSHOTS=off');
  },
);
