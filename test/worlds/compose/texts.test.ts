// biome-ignore-all lint/suspicious/noTemplateCurlyInString: compose fills it in
import { expect, test } from 'vitest';
import { readDotEnv } from '../../../src/worlds/compose/read/dot-env.ts';
import { interpolate } from '../../../src/worlds/compose/read/interpolate.ts';
import { splitWords } from '../../../src/worlds/compose/read/words.ts';

// What Docker Compose 5.5.1 makes of the same texts (`config --format json`).

test.each([
  ['sh -c "a b"', ['sh', '-c', 'a b']],
  [`a"b"c'd' ""`, ['abcd', '']],
  [`"a\\tb" 'a\\nb' a\\ b`, ['a\tb', 'a\\nb', 'a b']],
  ['a $(x y) `x y` #b', ['a', '$(x y)', '`x y`', '#b']],
  ['a\nb', ['a', 'b']],
])('the command %j is split as compose does', (text, words) => {
  expect(splitWords(text)).toEqual({ words, dropped: '' });
});

test.each([
  ['npm run migrate && npm start', ['npm', 'run', 'migrate'], '&& npm start'],
  ['a;b c', ['a'], ';b c'],
  ['a 2> b', ['a'], '> b'],
])('of %j, which no shell reads, compose leaves the end out', (text, words, dropped) => {
  expect(splitWords(text)).toEqual({ words, dropped });
});

test('quotations must end', () => {
  expect(() => splitWords("echo 'a")).toThrow('unclosed');
});

const SET: Readonly<Record<string, string>> = { A: '1', EMPTY: '' };

test.each([
  ['$A-${A}x', '1-1x'],
  ['$$A $ 5$', '$A $ 5$'],
  ['${EMPTY:-d} ${EMPTY-d} ${NO:-${A}} ${NO-}', 'd  1 '],
  ['${A:+x} ${EMPTY:+x}${EMPTY+y}${NO+z}', 'x y'],
  ['{{.Name}} ${NO}', '{{.Name}} '],
])('%j is filled in', (text, filled) => {
  const unset: string[] = [];
  expect(
    interpolate(
      text,
      (name) => SET[name],
      (name) => unset.push(name),
    ),
  ).toBe(filled);
  expect(unset).toEqual(text.includes('${NO}') ? ['NO'] : []);
});

test('variables that are needed are named', () => {
  const fill = (text: string) => interpolate(text, (name) => SET[name]);
  expect(() => fill('${NO:?set it in .env}')).toThrow('the variable NO is required: set it in .env');
  expect(() => fill('${EMPTY:?}')).toThrow('the variable EMPTY is required');
  expect(fill('${EMPTY?}')).toBe('');
  expect(() => fill('${A')).toThrow('no closing brace');
  expect(() => fill('${1}')).toThrow('names no variable');
});

test('files of variables are read as compose does', () => {
  const text = `# comment
A=x # comment
export B='a $X # b'
C="a\\nb \${A}$A" # more
D=a#b
E = spaced
F: yaml
G="two
lines"
A1
HOME
I=\${Z:-def}
J=a\\nb
K="a \\"q\\" \\$x"
L=$$x
M='it\\'s'
N=`;
  const known = (name: string) => ({ HOME: '/root' })[name];
  expect({ ...readDotEnv(text, '.env', known) }).toEqual({
    ...{
      A: 'x',
      B: 'a $X # b',
      C: 'a\nb xx',
      D: 'a#b',
      E: 'spaced',
      F: 'yaml',
      G: 'two\nlines',
      HOME: '/root',
    },
    ...{ I: 'def', J: 'a\\nb', K: 'a "q" $x', L: '$x', M: "it's", N: '' },
  });
});

test('what is no variable is told with its line', () => {
  const read = (text: string) => () => readDotEnv(text, '.env', () => undefined);
  expect(read('A=1\n\nB C=2')).toThrow('.env:3: expected NAME=value');
  expect(read('A=1\nB="x\nC=1')).toThrow('.env:2: the value of B has no closing "');
});
