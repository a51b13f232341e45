import { expect, test } from 'vitest';
import { linearizable } from '../../../checkers/index.ts';
import { Checks } from '../../../src/core/ledger/checks.ts';
import { semanticsOf } from '../../../src/core/world/semantics.ts';
import { alone, events } from '../../checkers/linearizable/events.ts';

const STALE = events(...alone(0, 'write', 5), ...alone(1, 'write', 7), ...alone(2, 'read', null, 5));

test.each([
  [1, "But that one was over before process 2's read() = 5"],
  [2, "But the second operation had returned before process 2's read() = 5"],
])(
  'under semantics %i a failed check throws the text that its stored histories contain',
  (semantics, text) => {
    expect(new Checks().run(linearizable(), STALE, semanticsOf({ semantics }))?.message).toContain(text);
  },
);
