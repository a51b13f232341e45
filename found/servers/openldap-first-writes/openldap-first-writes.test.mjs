import { test } from 'momus/test';
import { killAfterFirstWrite } from './scenario.mjs';

test.each(10)('the first write of a provider survives a kill', () =>
  killAfterFirstWrite({ config: '../openldap/slapd.conf' }),
);
