import { expect, test } from 'vitest';
import { kafka, linearizable, serializable } from '../../checkers/index.ts';
import { episodic } from '../../nemeses/index.ts';

test.each([
  [linearizable, 'modle', 'linearizable() has no option "modle" (did you mean "model"?)'],
  [
    serializable,
    'level',
    'serializable() has no option "level"; its options are initial, initialKeys, model',
  ],
  [kafka, 'consumerGroups', 'kafka() has no option "consumerGroups" (did you mean "consumerGroup"?)'],
  [episodic, 'paramters', 'episodic() has no option "paramters" (did you mean "parameters"?)'],
])('an unknown option is rejected: %#', (factory, name, message) => {
  expect(() => Reflect.apply(factory, undefined, [{ [name]: true }])).toThrow(message);
});
