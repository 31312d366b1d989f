import { rollingTests } from './rolling.ts';
import { orderTests } from './rolling-order.ts';
import { IS_NEWEST } from './setup.ts';
import { sideBySide } from './side-by-side.ts';

describe(`rolling releases with ${IS_NEWEST ? 'the newest' : "Debian's"} Compose @full`, function () {
  this.timeout('15m');
  const test = sideBySide();
  orderTests(test);
  rollingTests(test);
});
