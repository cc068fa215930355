/** The scenarios of {@code bench sharing}, which measures offers and links between tenants. */
@NullMarked
package io.sluice.benchmark.sharing;

import org.jspecify.annotations.NullMarked;
