/** The root of Holdfast's own files: a checkout, or the installed package. */
export const holdfastFolder = new URL('../../../../', import.meta.url);
