interface UnknownServicesProps {
  /** The reason, by the name of each service that did not respond. */
  readonly problems: Readonly<Record<string, string>>;
  /** What the screen would show of a service. */
  readonly subject: string;
}

/** Names the services that are missing from a screen, so that their silence does not look like health. */
export function UnknownServices({ problems, subject }: UnknownServicesProps) {
  const services = Object.keys(problems).sort();
  if (services.length === 0) return null;
  return (
    <ul className="caution" aria-label="Services that did not respond">
      {services.map((service) => (
        <li key={service}>
          <b>
            {service} did not respond, so its {subject} are unknown.
          </b>{' '}
          {problems[service]}
        </li>
      ))}
    </ul>
  );
}
