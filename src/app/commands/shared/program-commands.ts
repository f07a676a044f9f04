/** The commands that start a cluster for a program of the user. They have the options of `up`. */
export const programCommands = ['run', 'drill', 'sweep'] as const;
export type ProgramCommand = (typeof programCommands)[number];

export function isProgramCommand(name: string): boolean {
  return programCommands.some((one) => one === name);
}
