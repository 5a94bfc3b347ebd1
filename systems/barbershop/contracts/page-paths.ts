export const pagePrefix = '/barbershop';

/**
 * The addresses that a shop hands out. Under `serve`, booking serves them with the shop's link preview. As a
 * separate process it could be down, or name the scripts of another release than the gateway has.
 */
export const linkPreviewPaths = ['/', '/book', '/book/:barber'];
