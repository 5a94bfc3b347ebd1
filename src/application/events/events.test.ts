import { newSqlite } from '../../storage/database/testing/index.ts';
import { eventsAcceptance } from './testing/acceptance.ts';

eventsAcceptance(newSqlite);
