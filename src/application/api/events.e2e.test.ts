import { newSqlite } from '../../storage/database/testing/index.ts';
import { eventsAcceptance } from './testing/events-acceptance.ts';

eventsAcceptance(newSqlite);
