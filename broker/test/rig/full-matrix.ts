/**
 * Whether the release tests run at their full size: all platforms, versions, old releases and
 * seeds. `npm run test-release` sets it. `npm run test:full` runs a sample of each.
 */
export const isFullMatrix = process.env.RELEASE_MATRIX === 'yes';
