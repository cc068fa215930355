/** Commands that work on a data folder while no node runs. */
@NullMarked
package io.sluice.app.offline;

import org.jspecify.annotations.NullMarked;
