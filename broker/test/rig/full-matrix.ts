/**
 * Whether the tests run at their full size: all platforms, versions, old releases and seeds.
 * `npm run test-release` sets it. CI runs a sample of each, to end within its time on a slow
 * machine.
 */
export const isFullMatrix = process.env.RELEASE_MATRIX === 'yes';
