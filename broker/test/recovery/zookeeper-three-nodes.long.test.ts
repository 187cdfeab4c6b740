import { testLostRecords } from './lost-records.ts';

testLostRecords(3);
