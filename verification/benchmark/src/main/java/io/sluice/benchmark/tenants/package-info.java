/** The scenarios of {@code bench tenants}, which measures how fast and how fairly many tenants are served. */
@NullMarked
package io.sluice.benchmark.tenants;

import org.jspecify.annotations.NullMarked;
