export { inspectDiscarded, inspectLog, type InspectedLog } from '../../../node/store/inspect-disk.ts';
