import type { Accept, ConnectionHandlers } from '../../../foundation/host/index.ts';
import { linkMagic } from '../index.ts';

/** Imitates a service's shared port: it hands a connection over once its first bytes identify a link. */
export function protocolSniffingAcceptor(accept: Accept): Accept {
  return (connection) => {
    let first = new Uint8Array(0);
    let link: ConnectionHandlers | undefined;
    return {
      received: (bytes) => {
        if (link !== undefined) {
          link.received(bytes);
          return;
        }
        first = new Uint8Array([...first, ...bytes]);
        const begun = first.subarray(0, linkMagic.length);
        if (!begun.every((byte, index) => byte === linkMagic[index])) connection.destroy();
        else if (begun.length === linkMagic.length) {
          link = accept(connection);
          link.received(first);
        }
      },
      drained: () => link?.drained?.(),
      ended: () => {
        if (link === undefined) connection.destroy();
        else link.ended?.();
      },
      closed: (failure) => link?.closed(failure),
    };
  };
}
