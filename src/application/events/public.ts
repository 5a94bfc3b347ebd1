// What users import as `holdfast/events`.
export {
  defineEvent,
  type EventFeed,
  type EventOptions,
  type EventsStatus,
  type EventType,
  enablePublishing,
  type FeedCursor,
  type FeedPage,
  openFeed,
  type Received,
  withEvents,
} from './index.ts';
