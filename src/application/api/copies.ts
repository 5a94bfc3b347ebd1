// Makes `instanceof` recognize these errors when they come from another copy of the package. This is not in
// errors.ts, because browsers load that file too.

import { recognizeAcrossCopies } from '../../foundation/std/index.ts';
import { ApiError, InvalidInput } from './errors.ts';

recognizeAcrossCopies(ApiError, 'ApiError');
recognizeAcrossCopies(InvalidInput, 'InvalidInput');
