/** Plans where replicas and groups should be, from what nodes and shards report. */
@NullMarked
package io.sluice.tenantmanager.balance;

import org.jspecify.annotations.NullMarked;
