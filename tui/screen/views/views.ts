import type { ScreenView } from '../screen.ts';
import { clusterView } from './cluster/cluster.ts';
import { contextsView } from './contexts/contexts.ts';
import { eventsView } from './events/events.ts';
import { homeView } from './home/home.ts';
import { clientsView } from './mqtt/clients.ts';
import { queuesView, subscriptionsView } from './queues/queues-and-subscriptions.ts';
import { schedulesView } from './schedules/schedules.ts';
import { topicsView } from './topics/topics.ts';
import { usersView } from './users/users.ts';

/**
 * The tabs. A view's position is its key. `--view` has its own list of their names, in
 * tui/commands/ui/view-names.ts.
 */
export const views: readonly ScreenView[] = [
  homeView,
  queuesView,
  topicsView,
  subscriptionsView,
  clusterView,
  usersView,
  contextsView,
  eventsView,
  clientsView,
  schedulesView,
];
