import { serviceNamesOf } from '../../core/services.ts';
import type { EffectiveServiceConfig } from '../../effective.ts';
import { useObservable } from '../live/cell.ts';
import { displayedTimeMs, useDisplayedInstances } from '../live/past.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { useUrlSearchParams, withQueryParameter } from '../place.ts';
import { GatewayRoutes } from './gateway-routes.tsx';
import { ServiceSettingsTables } from './setting-tables.tsx';

/** Shows a service's effective settings, which of them differ from the defaults, and rejected changes. */
export function ConfigScreen() {
  const services = serviceNamesOf(useDisplayedInstances());
  const given = useUrlSearchParams().get('service');
  const chosen = given ?? (services.includes('gateway') ? 'gateway' : services[0]);
  const isPast = useObservable(displayedTimeMs) !== undefined;
  return (
    <>
      <Heading title="Config">
        {isPast && (
          <p className="scope">This shows the current config, not the one at the selected time.</p>
        )}
      </Heading>
      <div className="sided">
        <aside aria-label="Service">
          <section>
            <h2>Service</h2>
            <ul>
              {services.map((service) => (
                <li key={service}>
                  <Link
                    to={withQueryParameter('service', service)}
                    aria-current={service === chosen || undefined}
                  >
                    {service}
                  </Link>
                </li>
              ))}
            </ul>
          </section>
        </aside>
        {chosen !== undefined && <ServiceConfig key={chosen} service={chosen} />}
      </div>
    </>
  );
}

function ServiceConfig({ service }: { readonly service: string }) {
  const { data, trouble } = usePolledConsoleFetch<EffectiveServiceConfig>(
    `/api/config/${encodeURIComponent(service)}`,
  );
  if (data === undefined) return <EmptyState title={trouble ?? `Loading the settings of ${service}.`} />;
  return (
    <div className="config">
      {data.gateway !== null && <GatewayRoutes state={data.gateway} />}
      <ServiceSettingsTables instances={data.instances} />
    </div>
  );
}
