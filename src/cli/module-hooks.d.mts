export function registerResolveHook(): void;
export function registerModuleHooks(): void;
