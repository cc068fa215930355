/** The data folder of a node, and the small files that it keeps beside the logs. */
@NullMarked
package io.sluice.app.folder;

import org.jspecify.annotations.NullMarked;
