// @module-tag slow
// @module-tag nightly
import { describeFence } from './describe-fence.ts';

describeFence(['galera']);
