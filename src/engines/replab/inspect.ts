export {
  inspectDiscarded,
  inspectLog,
  inspectRows,
  type InspectedLog,
  type InspectedRows,
} from '../../node/store/inspect-disk.ts';
