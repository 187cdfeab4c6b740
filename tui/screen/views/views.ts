import type { View } from '../screen.ts';
import { usersView } from './users/users.ts';

/** The tabs. A view's position is its key. */
export const views: readonly View[] = [usersView];
