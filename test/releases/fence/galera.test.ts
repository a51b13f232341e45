import { describeFence } from './describe-fence.ts';

describeFence(['galera']);
