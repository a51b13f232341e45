import { expect, test } from 'vitest';
import { flagsFor } from '../../../../src/worlds/traced/jvm/flags.ts';
import { optionsOf } from '../../../../src/worlds/traced/jvm/launcher.ts';

const C1_ONLY = '-XX:TieredStopAtLevel=1';
const CODE_CACHE = '-XX:ReservedCodeCacheSize=240m';

const reading = (files: Record<string, string>) => (path: string) => files[path] ?? '';

const FILES = reading({
  args: '-Xmx64m\n"-XX:VMOptionsFile=vm options"\n',
  'vm options': '-XX:Flags=flags',
  flags: '-TieredCompilation',
  commented: '# -XX:-TieredCompilation\n-Xmx64m',
  endless: '@endless',
});

const flagsWith = (args: string[], variables: string[] = []) =>
  flagsFor(optionsOf(args, variables, FILES).join(' '), () => true);

test.each([
  ['an argument', ['-XX:TieredStopAtLevel=4', 'Main'], []],
  ['JAVA_TOOL_OPTIONS', ['Main'], ['JAVA_TOOL_OPTIONS=-Xmx64m -XX:-TieredCompilation']],
  ['JDK_JAVA_OPTIONS', ['Main'], ['JDK_JAVA_OPTIONS=@args']],
  ['_JAVA_OPTIONS', ['Main'], ['_JAVA_OPTIONS=-XX:TieredStopAtLevel=3']],
  ['the number of compiler threads', ['-XX:CICompilerCount=1', 'Main'], []],
  ['nested files', ['@args', 'Main'], []],
])('a choice of compilers in %s removes only the flags that depend on it', (_, args, variables) => {
  expect(flagsWith(args, variables)).toEqual(
    flagsWith(['Main']).filter((flag) => ![C1_ONLY, CODE_CACHE].includes(flag)),
  );
});

test('comments, missing files, cycles and other variables remove no flag', () => {
  const args = ['@commented', '@missing', '@endless', 'Main'];
  expect(flagsWith(args, ['OTHER=-XX:-TieredCompilation'])).toContain(C1_ONLY);
});

test('a launcher that executes itself again gets no flag twice', () => {
  expect(flagsWith([...flagsWith(['Main']), 'Main'])).toEqual([]);
});

test('a JVM gets only the flags that it knows', () => {
  const knows = (name: string) => ['TieredStopAtLevel', 'BackgroundCompilation'].includes(name);
  expect(flagsFor('', knows)).toEqual([C1_ONLY, '-XX:-BackgroundCompilation']);
});

test('flags hide the features of a real CPU, unless the user chooses them', () => {
  const cpuFlags = (options: string) => flagsFor(options, (name) => /^Use(AVX|SHA)$/.test(name), true);
  expect(cpuFlags('Main')).toEqual(['-XX:UseAVX=2', '-XX:-UseSHA']);
  expect(cpuFlags('-XX:UseAVX=3 Main')).toEqual(['-XX:-UseSHA']);
});

test('a JVM that prints its version gets no flags', () => {
  expect(flagsWith(['-version'])).toEqual([]);
  expect(flagsWith(['-Dapp-version=1', 'Main'])).toContain(C1_ONLY);
});
