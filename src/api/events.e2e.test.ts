import { newSqlite } from '../database/testing/index.ts';
import { eventsAcceptance } from './testing/events-acceptance.ts';

eventsAcceptance(newSqlite);
