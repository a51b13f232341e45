// Measures one row in its own process, and prints the result as JSON.
import { measure } from './measure.ts';
import { selectRows } from './sets.ts';

const [name, checkout, seed, budget] = process.argv.slice(2);
const row = { ...selectRows([name!])[0]!, budget: Number(budget) };
console.log(JSON.stringify(await measure(row, checkout!, Number(seed))));
