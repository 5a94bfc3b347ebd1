import { newSqlite } from '../../storage/database/testing/index.ts';
import { recoveryAcceptance } from './testing/recovery-acceptance.ts';

recoveryAcceptance(newSqlite);
