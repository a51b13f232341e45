import { cpus, loadavg } from 'node:os';

/** Prints the conditions of a measurement. */
export function printMachine(): void {
  console.log(`${cpus()[0]?.model}, Node.js ${process.version}, load ${loadavg()[0]!.toFixed(1)}`);
}

/** Begins a Markdown table. */
export function printHeader(cells: readonly string[]): void {
  console.log(`\n| ${cells.join(' | ')} |\n|${'---|'.repeat(cells.length)}`);
}

/** Prints a row of a Markdown table. */
export function printRow(cells: readonly (string | number)[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}
