export { findOlderFiles, migrateFile } from '../../node/store/migrations/migrate.ts';
