import type { ReactNode } from 'react';
import { useMemo } from 'react';
import type { Visit } from '../../contracts/visits.ts';
import { t } from '../language.ts';
import { bookingApi } from '../session/clients.ts';
import { inShop } from '../shop-time.ts';
import { localTimeOf, PlacementForm, useBarberChoice } from './placement-form.tsx';
import { tellingIn } from './telling.tsx';

interface MoveFormProps {
  readonly visit: Visit;
  readonly telling: ReactNode;
  readonly done: () => void;
}

export function MoveForm({ visit, telling, done }: MoveFormProps) {
  const { id } = visit;
  const [barberId, chooseBarber] = useBarberChoice(visit.employee_id);
  const order = useMemo(() => ({ visit_id: id }), [id]);

  return (
    <PlacementForm
      action={t('Move appointment')}
      {...{ order, barberId, chooseBarber }}
      proposed={localTimeOf(inShop(visit.starts_at))}
      send={(placement, fields) => bookingApi.move({ ...placement, ...tellingIn(fields), id }).then(done)}
    >
      {telling}
    </PlacementForm>
  );
}
