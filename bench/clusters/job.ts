// Measures one row in its own process, and prints the result as JSON.
import { measureCost } from './cost.ts';
import { measure } from './measure.ts';
import { measureReal } from './real/measure-real.ts';
import { measureRepeats } from './repeats.ts';
import { selectRows } from './sets.ts';

const [name, checkout, seed, budget, until, previousStore] = process.argv.slice(2);
const row = {
  ...selectRows([name!])[0]!,
  budget: Number(budget),
  until: until || undefined,
  previousStore: previousStore || undefined,
};
const runsAsUser = row.set === 'real' || row.set === 'coverage';
const measureCampaign = runsAsUser ? measureReal : row.set === 'repeats' ? measureRepeats : measure;
const measurement =
  row.set === 'cost' ? measureCost(row.subject, checkout!) : measureCampaign(row, checkout!, Number(seed));
console.log(JSON.stringify(await measurement));
