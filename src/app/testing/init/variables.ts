/** Collects the variables of a project: from its `.env` files, their templates, Compose and the framework. */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { listEnvFiles, readEnvFile, type ProjectVariable } from '../../commands/shared/project/env-files.ts';
import type { ComposeService, ServiceTiers } from '../../commands/shared/project/compose.ts';
import { listFrameworkVariables, type FoundFramework } from './frameworks.ts';
import type { Project } from './project.ts';
import { parseImage } from './stores.ts';

export interface ProjectVariables {
  /** The user's own files come first, because the first address of a name decides its form. */
  readonly all: readonly ProjectVariable[];
  readonly inEnvFiles: readonly ProjectVariable[];
  /** The names that only Compose has, for an image that may not be the project's own, such as PgBouncer. */
  readonly ofOtherImages: ReadonlySet<string>;
}

export function listProjectVariables(
  project: Project,
  tiers: ServiceTiers,
  frameworks: readonly FoundFramework[],
): ProjectVariables {
  const { loaded, examples } = listEnvFiles('.', true);
  const inEnvFiles = preferLocal(
    [...loaded, ...examples].flatMap((path) => readEnvFile(path, project.warnOfSkippedFile)),
  );

  // The variables of a database's own container configure that server, and no program reads them.
  const programs = tiers.flat().filter((service) => parseImage(service) === null);
  const listOf = (services: readonly ComposeService[]): readonly ProjectVariable[] =>
    services.flatMap(({ environment }) => environment);
  const own = [
    ...inEnvFiles,
    ...listOf(programs.filter(isOwnService)),
    ...frameworks.flatMap(listFrameworkVariables),
  ];
  const others = listOf(programs.filter((service) => !isOwnService(service)));

  const toNames = (some: readonly ProjectVariable[]): Set<string> => new Set(some.map(({ name }) => name));
  return {
    all: [...own, ...others].filter(
      ({ name }) => /^[a-z_]\w{0,200}$/i.test(name) && !name.startsWith('REPLAB_'),
    ),
    inEnvFiles,
    ofOtherImages: toNames(others).difference(toNames(own)),
  };
}

/** As in Symfony, Next.js and Vite, a value in `.env.local` replaces that in `.env`. So does `.env.test.local` for `.env.test`. */
function preferLocal(variables: readonly ProjectVariable[]): readonly ProjectVariable[] {
  const byPlace = new Map(variables.map((variable) => [`${variable.source} ${variable.name}`, variable]));
  return variables.map((variable) => byPlace.get(`${variable.source}.local ${variable.name}`) ?? variable);
}

/** It is built here, or its image has the name of the repository. */
function isOwnService({ image, isBuilt }: ComposeService): boolean {
  const repository = existsSync('.git') ? basename(resolve('.')).toLowerCase() : null;
  return isBuilt === true || image === '' || basename(image).split(/[:@]/)[0] === repository;
}
