// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { lineOf, wordsOf } from '../../../../src/worlds/stdio/maelstrom/command.ts';
import { TOPOLOGIES, topologyOf } from '../../../../src/worlds/stdio/maelstrom/topology.ts';

const NODES = ['n0', 'n1', 'n2', 'n3', 'n4'];

test('nodes are neighbours as in Maelstrom', () => {
  expect(topologyOf('grid', NODES)).toEqual({
    n0: ['n1', 'n3'],
    n1: ['n0', 'n2', 'n4'],
    n2: ['n1'],
    n3: ['n4', 'n0'],
    n4: ['n3', 'n1'],
  });
  expect(topologyOf('line', NODES).n2).toEqual(['n1', 'n3']);
  expect(topologyOf('tree', NODES).n1).toEqual(['n0', 'n3', 'n4']);
  expect(topologyOf('tree4', NODES).n0).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(topologyOf('total', NODES).n3?.toSorted()).toEqual(['n0', 'n1', 'n2', 'n4']);
  for (const shape of TOPOLOGIES) expect(topologyOf(shape, ['n0'])).toEqual({ n0: [] });
});

test('a command line is read as it was written', () => {
  const words = ['--port', '80', 'two words', `it's "so"`, '', 'a\\b'];
  expect(wordsOf(lineOf(words))).toEqual(words);
  expect(wordsOf(`--name 'two words'  x`)).toEqual(['--name', 'two words', 'x']);
});
