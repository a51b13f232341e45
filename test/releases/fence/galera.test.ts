// @module-tag slow
// @module-tag randomized
// @module-tag nightly
import { describeFence } from './describe-fence.ts';

describeFence(['galera', 'galera-conflicts']);
