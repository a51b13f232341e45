// @module-tag slow
// @module-tag randomized
import { describeFence } from './describe-fence.ts';

describeFence(['crashing-child', 'child-of-test']);
