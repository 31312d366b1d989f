import type { InventoryHost } from '../inventory/inventory.ts';
import type { Fact } from '../model/fact.ts';
import type { HostView } from '../model/host-view.ts';

/**
 * A host of an inventory.
 * @deprecated Use {@link InventoryHost}.
 */
export type Host = InventoryHost;

/**
 * A host as steps and gates see it.
 * @deprecated Use {@link HostView}.
 */
export type KnownHost = HostView;

/**
 * Something that is read from a host.
 * @deprecated Use {@link Fact}.
 */
export type Question<T> = Fact<T>;
