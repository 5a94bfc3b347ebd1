// For code that generates inputs from contracts.
export { choicesOf, type JsonSchema, jsonSchemaOf } from '../openapi/json-schema.ts';
