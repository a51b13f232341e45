import type { Command, Option } from 'commander';
import { ALL_SETTINGS } from '../src/core/spec/settings/settings.ts';
import { tableOf } from './table-places.ts';

/** A flag is listed only once if at least this many commands declare it identically. */
const SHARED_BY = 3;

/**
 * Tables of the flags that commands declare, by the names of the commands: `maelstrom test`. Shared flags are
 * under `COMMAND`, and a command without other flags has no table.
 */
export function flagTables(program: Command): Map<string, string> {
  const commands = optionsByCommand(program);
  const usersOf = (option: Option): string[] =>
    commands.filter(([, options]) => options.some((other) => isSame(option, other))).map(([name]) => name);
  // The table of `momus test` also names the settings of spec files, so it keeps their flags.
  const isShared = (option: Option): boolean =>
    usersOf(option).length >= SHARED_BY && !ALL_SETTINGS.some(([, { flag }]) => flag === option.flags);
  const shared = commands
    .flatMap(([, options]) => options.filter(isShared))
    .filter((option, index, all) => all.findIndex((other) => isSame(option, other)) === index)
    .map((option) => [...rowOf(option, false), usersOf(option).join(', ')]);
  const tables = new Map([['COMMAND', tableOf([['flag', 'meaning', 'default', 'commands'], ...shared])]]);
  for (const [name, options] of commands) {
    const hasSettings = name === 'test';
    const heads = ['flag', ...(hasSettings ? ['in a spec file'] : []), 'meaning', 'default'];
    const rows = options.filter((option) => !isShared(option)).map((option) => rowOf(option, hasSettings));
    if (rows.length > 0) tables.set(name, tableOf([heads, ...rows]));
  }
  return tables;
}

function optionsByCommand({ commands }: Command, within = ''): [string, readonly Option[]][] {
  return commands.flatMap((command) => {
    const name = `${within}${command.name()}`;
    return command.commands.length > 0 ? optionsByCommand(command, `${name} `) : [[name, command.options]];
  });
}

function isSame(a: Option, b: Option): boolean {
  return a.flags === b.flags && a.description === b.description && a.defaultValue === b.defaultValue;
}

function rowOf({ flags, description, defaultValue }: Option, hasSettings: boolean): string[] {
  const [, meaning = '', usual = ''] = /^(.*?)(?: \(default: (.*)\))?$/.exec(description)!;
  const settings = hasSettings ? ALL_SETTINGS.filter(([, { flag }]) => flag === flags) : [];
  const names = settings.map(([name]) => `\`${name}\``).join(', ');
  const [constant] = [defaultValue, settings[0]?.[1].default].filter((value) => typeof value === 'string');
  const byDefault = constant === undefined ? usual : `\`${constant}\``;
  return [`\`${flags}\``, ...(hasSettings ? [names] : []), meaning, byDefault];
}
