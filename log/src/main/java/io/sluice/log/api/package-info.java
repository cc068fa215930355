/** The interfaces and value types through which other modules use the replicated log. */
@NullMarked
package io.sluice.log.api;

import org.jspecify.annotations.NullMarked;
