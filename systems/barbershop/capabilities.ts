/**
 * The metadata that authen and chat register. Release 0.10.0 responds 503 to bookings and deletions while one
 * of their instances has none.
 */
export const rollingUpgradeCapabilities = { capabilities: 'locks,events' };
