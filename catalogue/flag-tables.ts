import type { Command, Option } from 'commander';
import { ALL_SETTINGS } from '../src/core/spec/settings/settings.ts';
import { tableOf } from './table-places.ts';

/** Tables of the flags that commands declare, by the names of the commands: `maelstrom test`. */
export function flagTables({ commands }: Command, within = ''): Map<string, string> {
  return new Map(
    commands.flatMap((command) => {
      const name = `${within}${command.name()}`;
      if (command.commands.length > 0) return [...flagTables(command, `${name} `)];
      return command.options.length === 0 ? [] : [[name, flagTable(command.options, name === 'test')]];
    }),
  );
}

/** A line for each flag; those of `momus test` show their settings in spec files. */
function flagTable(options: readonly Option[], hasSettings: boolean): string {
  const heads = ['flag', ...(hasSettings ? ['in a spec file'] : []), 'meaning', 'default'];
  const rows = options.map(({ flags, description, defaultValue }) => {
    const [, meaning = '', usual = ''] = /^(.*?)(?: \(default: (.*)\))?$/.exec(description)!;
    const settings = hasSettings ? ALL_SETTINGS.filter(([, { flag }]) => flag === flags) : [];
    const names = settings.map(([name]) => `\`${name}\``).join(', ');
    const [constant] = [defaultValue, settings[0]?.[1].default].filter((value) => typeof value === 'string');
    const byDefault = constant === undefined ? usual : `\`${constant}\``;
    return [`\`${flags}\``, ...(hasSettings ? [names] : []), meaning, byDefault];
  });
  return tableOf([heads, ...rows]);
}
