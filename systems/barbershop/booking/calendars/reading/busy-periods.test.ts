import { describe, expect, it } from 'vitest';
import { calendarOf, eventOf } from '../../../testing/calendar-server.ts';
import { readInThread } from '../in-thread.ts';
import { readBusyPeriods } from './busy-periods.ts';

// Summer time lasts from 28 March to 31 October in Berlin, and from 14 March to 7 November in New York.
const window = { startsAtMs: Date.parse('2027-01-01'), endsAtMs: Date.parse('2028-01-01') };
const options = { window, barberZone: 'Europe/Berlin', ownUidSuffix: '-shop' };

const read = (...components) => readBusyPeriods(Buffer.from(calendarOf(...components)), options);
/** Each period as its start in UTC and its hours. */
const busy = (...components) =>
  read(...components).periods.map(
    ({ startsAtMs, endsAtMs }) =>
      `${new Date(startsAtMs).toISOString().slice(5, 16)} ${(endsAtMs - startsAtMs) / 3_600_000}`,
  );
const hourAt = (start, ...lines) => eventOf('UID:a', `DTSTART${start}`, 'DURATION:PT1H', ...lines);
const berlin = (time) => `;TZID=Europe/Berlin:${time}00`;

describe('time zones', () => {
  it.each([
    [':20270701T100000Z', '07-01T10:00'],
    [':20270701T100000', '07-01T08:00'],
    [';TZID=America/New_York:20270701T100000', '07-01T14:00'],
    [';TZID="Pacific Standard Time":20270701T100000', '07-01T17:00'],
    [berlin('20270328T0230'), '03-28T01:30'],
    [berlin('20271031T0230'), '10-31T00:30'],
  ])('reads DTSTART%s', (start, expected) => {
    expect(busy(hourAt(start))).toEqual([`${expected} 1`]);
  });

  const observance = (kind, start, from, to, ...lines) =>
    [
      `BEGIN:${kind}`,
      `DTSTART:${start}`,
      `TZOFFSETFROM:${from}`,
      `TZOFFSETTO:${to}`,
      ...lines,
      `END:${kind}`,
    ].join('\n');
  const zone = (name, ...parts) =>
    ['BEGIN:VTIMEZONE', `TZID:${name}`, ...parts, 'END:VTIMEZONE'].join('\n');

  it("follows the file's own definition across a change of the clocks", () => {
    const own = zone(
      'Customized Time Zone',
      observance('STANDARD', '16010101T020000', '-0400', '-0500', 'RRULE:FREQ=YEARLY;BYDAY=1SU;BYMONTH=11'),
      observance('DAYLIGHT', '16010101T020000', '-0500', '-0400', 'RRULE:FREQ=YEARLY;BYDAY=2SU;BYMONTH=3'),
    );
    const series = hourAt(';TZID=Customized Time Zone:20270310T100000', 'RRULE:FREQ=WEEKLY;COUNT=2');
    expect(busy(series, own)).toEqual(['03-10T15:00 1', '03-17T14:00 1']);
  });

  it.each([
    ['America/Mexico_City', '07-01T17:00 1'],
    ['Central Standard Time (Mexico)', '07-01T17:00 1'],
    ['EST', '07-01T16:00 1'],
  ])('prefers a known name, but no abbreviation, to outdated rules: %s', (name, expected) => {
    const outdated = zone(
      name,
      observance('DAYLIGHT', '19700405T020000', '-0600', '-0500', 'RRULE:FREQ=YEARLY;BYDAY=1SU;BYMONTH=4'),
      observance(
        'STANDARD',
        '19701025T020000',
        '-0500',
        '-0600',
        'RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10',
      ),
    );
    expect(busy(outdated, hourAt(`;TZID="${name}":20270701T110000`))).toEqual([expected]);
    if (name === 'EST')
      expect(busy(outdated, hourAt(';TZID=EST:20270105T110000'))).toEqual(['01-05T17:00 1']);
  });

  it('prefers a known name to a definition that ended years ago', () => {
    const old = zone('Europe/Berlin', observance('STANDARD', '20181028T030000', '+0200', '+0100'));
    expect(busy(old, hourAt(berlin('20270701T1000')))).toEqual(['07-01T08:00 1']);
  });

  it.each(['Olympus Mons', 'BST'])(
    'reports the unknown zone %s, unless its events are long over',
    (name) => {
      const { periods, problem } = read(hourAt(`;TZID=${name}:20270701T100000`));
      expect([periods[0].startsAtMs, problem.details]).toEqual([
        Date.parse('2027-07-01T08:00Z'),
        { code: 'calendar_unknown_zone', values: [name] },
      ]);
      expect(read(hourAt(`;TZID=${name}:20170701T100000`)).problem).toBeUndefined();
    },
  );

  it.each(['DTEND', 'EXDATE', 'RDATE'])('reports an unknown zone of %s', (name) => {
    const { problem } = read(hourAt(':20270701T100000Z', `${name};TZID=Olympus Mons:20270701T150000`));
    expect(problem.details).toEqual({ code: 'calendar_unknown_zone', values: ['Olympus Mons'] });
  });

  it.each([
    [['DTSTART;VALUE=DATE:20270328'], '03-27T23:00 23'],
    [['DTSTART:20270701', 'DTEND:20270703'], '06-30T22:00 48'],
    [[`DTSTART${berlin('20271030T1200')}`, 'DURATION:P1D'], '10-30T10:00 25'],
    [[`DTSTART${berlin('20270701T1200')}`, 'DTEND;TZID=America/New_York:20270701T150000'], '07-01T10:00 9'],
    [['DTSTART:20200101T000000Z', 'DTEND:20270102T000000Z'], '01-01T00:00 24'],
  ])('measures %j', (lines, expected) => {
    expect(busy(eventOf(...lines))).toEqual([expected]);
  });
});

describe('repetitions', () => {
  it.each([
    ['20070105', 'WEEKLY;INTERVAL=2;BYDAY=MO,FR;UNTIL=20270122T090000Z', '01-04 01-08 01-18 01-22'],
    ['20261230', 'DAILY;COUNT=4', '01-01 01-02'],
    ['20270101', 'DAILY;UNTIL=20270102', '01-01 01-02'],
    ['20270105', 'WEEKLY;BYDAY=FR;COUNT=2', '01-05 01-08'],
    ['20270104', 'weekly;byday=mo, tu;count=3', '01-04 01-05 01-11'],
    ['20270131', 'DAILY;BYMONTHDAY=-1;COUNT=3', '01-31 02-28 03-31'],
    ['20260101', 'DAILY;BYMONTH=2;BYMONTHDAY=30', ''],
    ['20270108', 'WEEKLY;BYDAY=MO,FR;BYSETPOS=-1;COUNT=2', '01-08 01-15'],
    ['20270105', 'WEEKLY;INTERVAL=2;COUNT=4;BYDAY=TU,SU', '01-05 01-10 01-19 01-24'],
    ['20270105', 'WEEKLY;INTERVAL=2;COUNT=4;BYDAY=TU,SU;WKST=SU', '01-05 01-17 01-19 01-31'],
    ['20270101', 'HOURLY;INTERVAL=20;COUNT=3', '01-01 01-02 01-03'],
    ['20270131', 'MONTHLY;COUNT=3', '01-31 03-31 05-31'],
    ['20270130', 'MONTHLY;BYMONTHDAY=28,29,30;BYSETPOS=-1;COUNT=3', '01-30 02-28 03-30'],
    ['20270129', 'MONTHLY;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1;COUNT=2', '01-29 02-26'],
    ['20200114', 'MONTHLY;INTERVAL=6;BYDAY=2TU', '01-12 07-13'],
    ['20240229', 'YEARLY', ''],
    ['20200531', 'YEARLY;BYMONTH=5;BYDAY=-1SU', '05-30'],
    ['20240122', 'YEARLY;BYWEEKNO=4;BYDAY=MO', '01-25'],
  ])('repeats %s by FREQ=%s', (date, rule, days) => {
    const periods = busy(hourAt(berlin(`${date}T1000`), `RRULE:FREQ=${rule}`));
    expect(periods.map((each) => each.slice(0, 5)).join(' ')).toBe(days);
  });

  const series = (...lines) => hourAt(berlin('20270326T1000'), 'RRULE:FREQ=DAILY;COUNT=4', ...lines);
  const change = (id, start, ...lines) => hourAt(berlin(start), `RECURRENCE-ID${id}`, ...lines);

  it('drops exceptions in any spelling, and adds dates and periods', () => {
    const exceptions = [
      `EXDATE${berlin('20270326T1000')}`,
      'EXDATE:20270328T080000Z',
      'EXDATE;VALUE=DATE:20270329',
    ];
    const added = ['RDATE:20270401T120000Z', 'RDATE;VALUE=PERIOD:20270402T120000Z/PT3H'];
    expect(busy(series(...exceptions, ...added))).toEqual([
      '03-27T09:00 1',
      '04-01T12:00 1',
      '04-02T12:00 3',
    ]);
  });

  it('moves and cancels instances, by their latest versions', () => {
    expect(
      busy(
        change(':20270327T090000Z', '20270601T1500', 'SEQUENCE:2'),
        change(berlin('20270327T1000'), '20270501T1500', 'SEQUENCE:1'),
        change(berlin('20270328T1000'), '20270328T1000', 'STATUS:CANCELLED'),
        series(),
      ),
    ).toEqual(['03-26T09:00 1', '03-29T08:00 1', '06-01T13:00 1']);
  });

  it.each([
    [2, 1, false],
    [0, 0, false],
    [0, 1, true],
  ])(
    'counts a moved instance that is excluded only if it is newer (%i, %i)',
    (ofSeries, ofChange, isBusy) => {
      const excluding = series(`EXDATE${berlin('20270327T1000')}`, `SEQUENCE:${ofSeries}`);
      const moved = change(berlin('20270327T1000'), '20270601T1500', `SEQUENCE:${ofChange}`);
      expect(busy(excluding, moved).includes('06-01T13:00 1')).toBe(isBusy);
    },
  );

  it('moves an instance in from beyond the window, and one whose series is free', () => {
    const yearly = hourAt(berlin('20260701T1000'), 'RRULE:FREQ=YEARLY', 'TRANSP:TRANSPARENT');
    expect(busy(yearly, change(berlin('20300701T1000'), '20270105T1000'))).toEqual(['01-05T09:00 1']);
  });

  it('moves all later instances', () => {
    const later = change(`;RANGE=THISANDFUTURE${berlin('20270327T1000')}`, '20270327T1200');
    expect(busy(series(), later)).toEqual([
      '03-26T09:00 1',
      '03-27T11:00 1',
      '03-28T10:00 1',
      '03-29T10:00 1',
    ]);
  });

  it.each(['20270714T220000Z', '20270715T215959Z', '20270715T040000Z', '20270715'])(
    'ends a series of whole days with the day that %s stands for',
    (until) => {
      const days = eventOf('DTSTART;VALUE=DATE:20270713', `RRULE:FREQ=DAILY;UNTIL=${until}`);
      expect(busy(days)).toEqual(['07-12T22:00 72']);
    },
  );
});

it.each([
  ['TRANSP:TRANSPARENT', 0],
  ['STATUS:CANCELLED', 0],
  ['X-MICROSOFT-CDO-BUSYSTATUS:FREE', 0],
  ['UID:17-shop', 0],
  ['UID:17-another', 1],
  ['STATUS:TENTATIVE', 1],
  ['RRULE:', 1],
  ['EXDATE:', 1],
  ['RDATE;VALUE=DATE:', 1],
  ['DTEND:', 1],
  ['DESCRIPTION:A note that\nlacks its folding', 1],
])('counts an event with %j as %i periods', (line, count) => {
  expect(busy(eventOf('DTSTART:20270701T100000Z', 'DURATION:PT1H', line))).toHaveLength(count);
});

it('reports bad events, and keeps the others', () => {
  const bad = [eventOf('DTSTART:soon'), eventOf('DTSTART:20270701T100000Z', 'RRULE:FREQ=OFTEN')];
  const { periods, problem } = read(...bad, hourAt(':20270701T100000Z'));
  expect([periods.length, problem.details]).toEqual([
    1,
    { code: 'calendar_bad_events_dated', values: [2, '2027-07-01'] },
  ]);
});

it.each([
  [['DTSTART;TZID=Europe/Berlin:20270702T99'], [1, '2027-07-02']],
  [
    ['DTSTART:soon', 'DTEND:20270703T100000Z'],
    [1, '2027-07-03'],
  ],
  [['DTSTART:soon'], [1]],
])('reports the date of the bad event %j, if it has one', (lines, values) => {
  expect(read(eventOf(...lines)).problem.details.values).toEqual(values);
});

it.each(['', '<html>Sign in</html>', calendarOf(hourAt(':20270701T100000Z')).replace('END:VCALENDAR', '')])(
  'refuses a file that is no whole calendar: %j',
  (text) => {
    expect(() => readBusyPeriods(Buffer.from(text), options)).toThrow('no complete calendar');
  },
);

it('ends a rule that never applies', () => {
  expect(busy(hourAt(':20270101T100000Z', 'RRULE:FREQ=HOURLY;BYMONTH=2;BYMONTHDAY=30'))).toHaveLength(1);
});

it('refuses too many repetitions', () => {
  const all = (count) => [...Array(count).keys()].join();
  const rule = `RRULE:FREQ=YEARLY;BYDAY=MO,TU,WE,TH,FR,SA,SU;BYHOUR=${all(24)};BYMINUTE=${all(60)}`;
  expect(() => read(hourAt(':20270101T000000Z', rule))).toThrow('too many events or repetitions');
});

it('stops the thread of a file that takes too long', async () => {
  const slow = hourAt(':20270101T100000Z', 'RRULE:FREQ=SECONDLY');
  const reading = readInThread(new Blob([calendarOf(slow)]), options, AbortSignal.timeout(10));
  await expect(reading).rejects.toThrow('took more than');
});
