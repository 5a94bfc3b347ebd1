// For code that generates inputs from contracts.
export { choicesOf, type JsonSchema, jsonSchemaOf } from '../json-schema.ts';
