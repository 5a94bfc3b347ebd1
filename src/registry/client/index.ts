// What a service needs of the registry, without the stores of the registry itself.
export { type Announcement, createRegistryClient, type RegistryClient } from './client.ts';
