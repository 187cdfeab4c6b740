// The program that the build runs to write generated/sql.ts. Its argument is that file's path.
import { writeFileSync } from 'node:fs';
import { sqlModule } from './generate-sql-module.ts';
import { statements } from './statements.ts';

writeFileSync(process.argv[2]!, sqlModule(statements));
