// Who may call each route of the shop, and whose records they see. A new route needs a row here.

/**
 * Who gets past each route's check of access in a managed shop. Every id in a request is that of another
 * person's record, so a route for one's own records is listed under `nobody`.
 */
export const routesByAudience = {
  all: {
    authen: `signUp signIn barbers barbersAlias readLink join resetPassword signInByLink forgotPassword
      status keys`,
    booking: `shop legalTexts logo cover portrait times nextTimes quote releaseHold holdStatus regular
      forgetDevice status`,
    chat: 'status',
    analytics: 'status',
  },
  'stranger customer': { booking: 'reserve joinWaitingList' },
  customer: { booking: 'book', chat: 'start' },
  barber: { booking: 'setHours' },
  'customer barber owner': {
    authen: `refresh changePassword account deletions verifyEmail email setEmail setLanguage rememberDevice
      signOut`,
    booking: 'hours slots appointments myVisits myRelatives',
    chat: 'mine connect overview',
  },
  'barber owner': {
    authen: 'check',
    booking: `calendar changes blocks deskTimes enter move mark amend customers customer saveCustomer
      seriesDates cancelSeries bookSeries report exportReport unmarked completeUnmarked
      duplicates previewMerge mergeCustomers saveStaffNote customerTexts setCustomerTexts deskNextTime
      previewSwap swap shopRevision`,
  },
  nobody: {
    authen: `sleep resumeSession roster mode isLastOwner contacts disableBarber setMeanRating ownerLink
      demoOwnerLink demoAccounts demoLink`,
    booking: `confirm decline complete noShow cancel visit otherTimes accept reschedule withdraw rate
      forgetGuest waitingEntry confirmWaiting leaveWaitingList feed setGuestLanguage rememberGuest
      reserveAsRegular acceptByCode quoteMove ratingMails setRatingMails ownTexts setOwnTexts
      requestedVisit visitRequestedAsRegular relativesOf declineHold`,
    chat: 'ticket messages markRead',
  },
  // These come last, because some of them remove the records.
  owner: {
    analytics: 'runEtl barbers barber',
    booking: `saveSettings saveService removeService saveHours addBlock removeBlock testMail exportVisits
      undeliveredMails resendMail dismissMail barberMails setBarberMails feedAddress renewFeed revokeFeed
      previewImport runImport exportCustomers exportAppointments exportCustomer formerBarbers
      forgetFormerBarber saveFace saveLogo removeLogo orderServices readiness disk
      saveCover removeCover savePortrait removePortrait unremindedImports remindImports
      texts saveTextLimit testText failingCalendars privateCalendars addPrivateCalendar
      refreshPrivateCalendar removePrivateCalendar
      importedNotes hideImportedNotes depart blockCustomer unblockCustomer eraseGuest`,
    chat: 'all remove',
    gateway: 'cancel deleteAccount',
    authen: `users rate team invite revokeInvitation passwordLink reinstate setMode undeliveredMails
      resendMail dismissMail remove`,
  },
};

/** The routes that show another person's records, and to whom. No other route may show them to anybody. */
export const routesByReaders = {
  'barber owner': { authen: 'check', booking: 'calendar customers customer' },
  owner: {
    authen: 'users',
    booking: 'report exportReport exportVisits exportCustomers exportAppointments exportCustomer',
    chat: 'all',
  },
};

/** The routes that also admit the customer or the barber whose record the request names. */
export const routesByHolder = {
  customer: {
    booking: 'visit otherTimes quoteMove ratingMails setRatingMails ownTexts setOwnTexts',
    chat: 'ticket messages markRead',
  },
  barber: {
    booking: `confirm saveHours addBlock removeBlock barberMails setBarberMails feedAddress renewFeed
      revokeFeed privateCalendars removePrivateCalendar`,
    chat: 'ticket messages markRead',
  },
};

/** The routes that show a customer and their barber the records that they share. */
export const routesWithOwnRecords = { booking: 'appointments myVisits', chat: 'mine connect overview' };

/** The desk routes that admit a barber whom the owner has not invited. The rest name others' records. */
export const routesOfUninvitedBarbers = {
  booking: `calendar changes blocks customers report exportReport unmarked completeUnmarked duplicates
    shopRevision`,
};

/** While the books are locked, who gets past the routes that name a finished visit of an earlier day. */
export const routesOfLockedBooks = {
  'barber owner': { booking: 'saveStaffNote seriesDates bookSeries' },
  // The first books over the visit, which shortens it.
  owner: { booking: 'enter amend mark' },
};

/** The routes that are in no contract, as the services register them. */
export const plainRoutesByAudience = {
  all: {
    authen: ['GET /'],
    booking: [
      'GET /barbershop',
      'GET /barbershop/',
      'GET /barbershop/book',
      'GET /barbershop/book/:barber',
    ],
  },
  /** These need the cluster key. */
  services: {
    analytics: [
      'POST /_holdfast/etl/run',
      'POST /_holdfast/etl/import',
      'GET /_holdfast/export/:table.:format',
    ],
    authen: ['PUT /_holdfast/admins/:username', 'GET /_holdfast/changes', 'GET /_holdfast/export/barbers'],
    booking: ['GET /_holdfast/export/appointments'],
    chat: ['GET /_holdfast/export/chats', 'GET /_holdfast/export/messages'],
  },
};
