import { test } from 'momus/test';
import { killAfterFirstWrite } from './scenario.mjs';

test.each(10)('with a checkpoint after each write, the first write survives a kill', () =>
  killAfterFirstWrite({ config: 'control.conf' }),
);
