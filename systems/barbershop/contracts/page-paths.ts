export const pagePrefix = '/barbershop';

/** The addresses that the shop hands out. Booking serves them, with the shop's link preview. */
export const bookingPagePaths = ['/book', '/book/:barber'];

/** This also leads to the sign-in and the chats, so booking serves it only where it cannot fail alone. */
export const homePagePath = '/';
