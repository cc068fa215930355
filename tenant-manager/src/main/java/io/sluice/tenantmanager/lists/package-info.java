/** Queries for state that is spread over the nodes, such as connections and events. Start with {@code NodeLists}. */
@NullMarked
package io.sluice.tenantmanager.lists;

import org.jspecify.annotations.NullMarked;
