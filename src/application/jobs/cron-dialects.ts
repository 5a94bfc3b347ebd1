/** Refuses the schedules that would be due at other times than their authors are likely to expect. */

/** Throws an Error with the spelling that was probably meant. It also throws for an unknown time zone. */
export function refuseAmbiguousSchedule(cron: string, timeZone: string): void {
  refuseAwsYear(cron);

  const doubt = weekdayDoubtOf(cron) ?? timeZoneDoubtOf(timeZone);
  if (doubt === undefined) return;
  throw new Error(`${doubt} The corrected schedule may run once more on the day of the change.`);
}

const fieldsOf = (cron: string): string[] => cron.trim().split(/\s+/);

/** AWS has six fields that end with a year, and `?` for one of its two days. Here all would shift by one. */
function refuseAwsYear(cron: string): void {
  const fields = fieldsOf(cron);
  const [, , awsDay, , awsWeekday] = fields;
  const isAws = fields.length === 6 && (awsDay === '?') !== (awsWeekday === '?');
  if (!isAws) return;

  throw new Error(
    'Six fields begin with seconds and have no year, unlike on AWS: remove the year, and write * for ?.',
  );
}

const quartzWeekdays = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];

/** A digit after `#` or `/` counts weeks or steps, and is no weekday. */
const weekdayNumber = /(?<![#/])[1-7]/g;

/** A `?` suggests Quartz, which numbers the days differently. It has no day 0, and 1-5 is cron's week. */
function weekdayDoubtOf(cron: string): string | undefined {
  const fields = fieldsOf(cron);
  const weekday = fields.at(-1) ?? '';
  const isAmbiguous = /(^|,)[1-7]/.test(weekday) && !weekday.includes('0') && weekday !== '1-5';
  if (!cron.includes('?') || !isAmbiguous) return undefined;

  const withNames = (mondayNumber: number): string => {
    const nameOf = (digit: string): string => quartzWeekdays[(Number(digit) - mondayNumber + 1) % 7] ?? '';
    return [...fields.slice(0, -1), weekday.replace(weekdayNumber, nameOf)].join(' ');
  };
  return (
    'Day 1 is Sunday in Quartz and on AWS, but Monday in cron. ' +
    `Write "${withNames(2)}" if you mean the days of Quartz, or else "${withNames(1)}".`
  );
}

/** Node reads these abbreviations as other places, or as zones without summer time. */
const zoneByAbbreviation: Readonly<Record<string, string>> = {
  ART: 'America/Argentina/Buenos_Aires',
  AST: 'America/Halifax',
  BST: 'Europe/London',
  EST: 'America/New_York',
  MST: 'America/Denver',
  NST: 'America/St_Johns',
  SST: 'Pacific/Pago_Pago',
};

function timeZoneDoubtOf(timeZone: string): string | undefined {
  const resolved = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  if (resolved === 'UTC') return undefined;

  const [, sign, hours] = /^Etc\/GMT([+-])(\d+)$/.exec(resolved) ?? [];
  if (hours !== undefined) {
    const offset = `${hours.padStart(2, '0')}:00`;
    const opposite = sign === '+' ? '-' : '+';
    return (
      'In that name, + is behind UTC and - is ahead. ' +
      `Write "${sign}${offset}" if you mean UTC${sign}${hours}, or else "${opposite}${offset}".`
    );
  }

  const isAbbreviation = /^[a-z]{3}$/i.test(timeZone);
  if (!isAbbreviation) return undefined;

  const meant = zoneByAbbreviation[timeZone.toUpperCase()];
  const remedy = `An abbreviation may stand for several zones. Name a city, such as "${meant ?? resolved}".`;
  return meant === undefined ? remedy : `${remedy} Node reads ${timeZone} as "${resolved}".`;
}
