// What users import as `holdfast/link`.
export {
  type Link,
  type LinkListener,
  type LinkStream,
  Links,
  type LinksOptions,
  linkLimits,
  linkMagic,
  type Peer,
  type Reply,
  type RequestOutcome,
  type StreamHandlers,
} from './index.ts';
