import { HoldfastError } from 'holdfast';
import { createTransport } from 'nodemailer';
import { renderToStaticMarkup } from 'react-dom/server';
import { Receipt, ReceiptProps } from './receipt.js';

export class Mailer {
  constructor(private readonly smtpUrl: string) {}

  /** Throws a `HoldfastError` from this package's own copy of Holdfast. */
  checkAddress(address: string): void {
    if (address.endsWith('.invalid')) throw new HoldfastError('permission_denied', 'No mail reaches you.');
  }

  async sendReceipt(to: string, id: string, props: ReceiptProps): Promise<void> {
    await createTransport(this.smtpUrl).sendMail({
      from: 'shop@prints.example',
      to,
      messageId: `<${id}@prints.example>`,
      subject: 'Your receipt',
      html: renderToStaticMarkup(<Receipt {...props} />),
    });
  }
}
