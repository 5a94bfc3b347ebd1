import { useState } from 'react';
import type { ShownSchedule } from '../../jobs.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { formatDateAndTime } from '../parts/format.ts';

/** Finds one of the schedules that the application has set for a job type. */
export function KeyedSchedules({ service, name }: { readonly service: string; readonly name: string }) {
  const [found, setFound] = useState<ShownSchedule | Error>();

  const find = (form: HTMLFormElement): void => {
    const query = new URLSearchParams({ key: String(new FormData(form).get('key')) });
    const path = `/api/jobs/${encodeURIComponent(service)}/${name}/schedule?${query}`;
    fetchConsoleApi<ShownSchedule>(path).then(setFound, setFound);
  };

  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        find(event.currentTarget);
      }}
    >
      <p>
        <label>
          Key of a schedule of {name} <input name="key" required />
        </label>{' '}
        <button type="submit">Find</button>
      </p>
      <p role="status">{found instanceof Error ? found.message : found && <Schedule found={found} />}</p>
    </form>
  );
}

function Schedule({ found }: { readonly found: ShownSchedule }) {
  const { group, schedule, nextMs, lastMs } = found;
  return (
    <>
      <code>{schedule}</code>
      {group !== undefined && `, of the group ${group}`}. Next run: {formatDateAndTime(nextMs)}.
      {lastMs !== undefined && ` Last due: ${formatDateAndTime(lastMs)}.`}
    </>
  );
}
