import { createClient } from 'holdfast/client';
import { BookingWithTransferApi } from '../../contracts/transfer.ts';

const requestOf = (kind, content, choices) => ({
  kind,
  file: new File([Array.isArray(content) ? content.join('\n') : content], `${kind}.csv`),
  ...choices,
});

/** The owner's client for imports and exports. A file is given as its lines, its text or its bytes. */
export function transferAt(baseUrl, headers, fetch = globalThis.fetch) {
  const client = createClient(BookingWithTransferApi, { baseUrl, headers, fetch });
  return {
    ...client,
    preview: (kind, content, choices) => client.previewImport(requestOf(kind, content, choices)),
    async store(kind, content, choices) {
      const { refusal, outcome } = await client.runImport(requestOf(kind, content, choices));
      if (refusal !== null) throw new Error(refusal.message);
      return outcome;
    },
    exported: async () => ({
      customers: await (await client.exportCustomers({})).text(),
      appointments: await (await client.exportAppointments({})).text(),
    }),
  };
}

export const reasonsOf = ({ rejected }) => rejected.map(({ row, code }) => `${row} ${code}`);
