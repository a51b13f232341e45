// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { runPrograms } from '../world.ts';
import { compareWithReal } from './compare-with-real.ts';

const PROGRAM = join(import.meta.dirname, 'files-as-real.cjs');

const { machine } = runPrograms({ machine: PROGRAM }, { cwd: import.meta.dirname });
compareWithReal('files', PROGRAM, machine);
