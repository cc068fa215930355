/** What all connectors share: standby, fencing, positions and retries. */
@NullMarked
package io.sluice.connect.run;

import org.jspecify.annotations.NullMarked;
