import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Inevitability } from '../../src/core/spec/inevitability.ts';
import { inSeconds } from '../../src/core/world/nanos.ts';
import type { RunRecord } from '../../src/report/record/record.ts';
import type { FoundCause } from './found-causes.ts';
import type { Measurement } from './measurement.ts';

const MOMUS = resolve('bin/momus.mjs');
const MAX_SEEDS = 20;
/** Lines of a terminal. */
const FIRST_SCREEN = 40;

/** Explains a case of `found/` with the commands that a user would type. `npm run found` installs its packages. */
export function measureFound(name: string, cause: FoundCause): Omit<Measurement, 'name'> {
  const store = mkdtempSync(join(tmpdir(), 'momus-why-'));
  const momus = (...args: string[]) =>
    spawnSync(process.execPath, [MOMUS, ...args, '--store', store], {
      cwd: join('found', name),
      encoding: 'utf8',
    }).stdout;
  try {
    const seeds = ['--seed', '1', '--runs', String(MAX_SEEDS), '--bail', '--threads', '1'];
    const failed = momus('test', `./${name}.test.mjs`, ...seeds, '--no-report', '--json')
      .split('\n')
      .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as RunRecord]))
      .find(({ valid }) => valid === false);
    if (failed === undefined) return {};
    const screen = momus('show', failed.run!).split('\n').slice(0, FIRST_SCREEN);
    const why = JSON.parse(momus('why', failed.run!, '--no-report', '--json')) as Inevitability;
    const named = why.answer === 'moment' && why.event!.what === 'fault' ? why.event : why.ownFault;
    const shown = named ?? (why.answer === 'moment' ? why.event : undefined);
    const answer = shown === undefined ? why.answer : `${inSeconds(shown.time)} ${shown.text}`;
    if (cause === 'none')
      return {
        cause,
        answer,
        runs: why.runs,
        isNamed: why.answer === 'always',
        isOfKind: named === undefined,
      };
    const { kinds, node = '', isBack } = cause;
    const isOfKind = kinds.some((kind) => kind === named?.kind);
    const isNamed = isOfKind && answer.includes(node) && (!isBack || answer.includes('set back'));
    const rows = kinds.map((kind) => `${kind} ${node}${isBack ? ' -' : ''}`.trim());
    const isInVerdict = screen.some((line) => rows.some((row) => line.replace(/ +/g, ' ').includes(row)));
    return { cause: rows.join(' or '), answer, runs: why.runs, isInVerdict, isNamed, isOfKind };
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}
