import { userCacheAcceptance } from './testing/acceptance.ts';
import { startInMemoryCacheShards } from './testing/instances.ts';

userCacheAcceptance('instances of chat', startInMemoryCacheShards);
