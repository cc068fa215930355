/** How far Kafka's consumer groups are behind: their stored offsets, compared with the ends of their streams. */
@NullMarked
package io.sluice.tenantmanager.lag;

import org.jspecify.annotations.NullMarked;
