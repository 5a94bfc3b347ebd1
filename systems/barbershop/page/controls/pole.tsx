/** The barber's pole, which turns as a loading indicator. */
export function BarberPoleSpinner({ turns = false }: { readonly turns?: boolean }) {
  return <span className="pole" data-turns={turns || undefined} aria-hidden="true" />;
}
