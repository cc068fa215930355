/** Takes an image of all logs at one moment, and serves its files from the nodes that store them. */
@NullMarked
package io.sluice.tenantmanager.backup;

import org.jspecify.annotations.NullMarked;
