import type { LintRule } from './finding.ts';
import { architectureDocRule } from './rules/architecture.ts';
import { awaitedPropertiesRule } from './rules/awaited-properties.ts';
import { bookingSqlRule } from './rules/barbershop.ts';
import { declaredDependenciesRule } from './rules/dependencies.ts';
import { importDirectionRule } from './rules/direction.ts';
import { importViaIndexRule } from './rules/entry.ts';
import { packageExportsRule } from './rules/exports.ts';
import { floorsRule } from './rules/floors.ts';
import { functionLengthRule } from './rules/function-size.ts';
import { brokenLinksRule } from './rules/links.ts';
import { fileNamingRule } from './rules/names.ts';
import { serverTestFileNameRule } from './rules/needed-server.ts';
import { noVerificationImportsRule } from './rules/proof.ts';
import { publicApiRule } from './rules/public-api.ts';
import { deterministicCoreRule } from './rules/pure.ts';
import { realHostImportRule } from './rules/real-host.ts';
import { npmScriptsRule } from './rules/scripts.ts';
import { fileLengthRule } from './rules/size.ts';
import { erasableSyntaxRule } from './rules/syntax.ts';
import { exampleSystemImportsRule } from './rules/systems.ts';
import { testTimeoutsRule } from './rules/timeouts.ts';
import { todoCommentRule } from './rules/todo.ts';
import { lineWidthRule } from './rules/width.ts';

export const lintRules: readonly LintRule[] = [
  ...[
    erasableSyntaxRule,
    importDirectionRule,
    importViaIndexRule,
    realHostImportRule,
    noVerificationImportsRule,
    exampleSystemImportsRule,
    floorsRule,
    bookingSqlRule,
    declaredDependenciesRule,
    deterministicCoreRule,
  ],
  ...[
    fileLengthRule,
    functionLengthRule,
    lineWidthRule,
    fileNamingRule,
    serverTestFileNameRule,
    testTimeoutsRule,
    awaitedPropertiesRule,
    todoCommentRule,
  ],
  ...[npmScriptsRule, packageExportsRule, publicApiRule, brokenLinksRule, architectureDocRule],
];
