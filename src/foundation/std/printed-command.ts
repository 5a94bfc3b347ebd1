/**
 * Messages name commands like this. As it stands, it would be refused in a project of pnpm, and would fetch
 * an unrelated package where Holdfast is not installed.
 */
export const installedCommand = 'npx holdfast';

/** Words the commands in a message with `command`, the value of `HOLDFAST_STARTED_AS`. */
export function withHoldfastCommand(text: string, command: string | undefined): string {
  return command ? text.replaceAll(installedCommand, () => command) : text;
}

/**
 * Adds options, such as ` --data /srv/shop`, to each `npx holdfast` in a message. They come first, where
 * every command takes them. A command that begins with such an option already is left as it is.
 */
export const withCommandOptions = (message: string, options: string): string =>
  message.replaceAll(/npx holdfast(?= )(?! --(?:data|config) )/g, (command) => command + options);
