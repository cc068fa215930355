/** Lists the rows in which a copy differs from its source. */
@NullMarked
package io.sluice.connect.compare;

import org.jspecify.annotations.NullMarked;
