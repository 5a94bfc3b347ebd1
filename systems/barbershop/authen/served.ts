import { readAuthenEnvironment } from './environment.ts';
import { authenService } from './service.ts';

/** Authen under `holdfast serve`, where a new shop is managed. */
export default authenService({
  ...readAuthenEnvironment(process.env),
  isServed: true,
  // The link bypasses the log, which may be exported.
  printSetupUrl: (url) =>
    process.stdout.write(`\nSet up your shop with this link. It works once:\n\n  ${url}\n\n`),
});
