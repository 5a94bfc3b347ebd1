// The client side of the registry, without its stores.
export { createRegistryClient } from './client.ts';
