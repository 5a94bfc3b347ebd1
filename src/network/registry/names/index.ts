/** The forms of the names that the registry accepts. They can be imported without its client and stores. */
export const names = {
  service: {
    form: /^[a-z0-9][a-z0-9-]{0,62}$/,
    rule: 'must be 1 to 63 lower-case letters, digits and hyphens, beginning with a letter or digit',
  },
  instance: {
    form: /^(?!\.{1,2}$)[\w.:@-]{1,128}$/,
    rule: 'must be 1 to 128 letters, digits and . _ : @ -',
  },
} as const;
