/**
 * Background tasks that append commands to the control log while this node leads the control shard.
 * {@link TenantPurger} and {@link ItemEraser} erase soft-deleted data, {@link SecretUpkeep} expires API keys and
 * temporary limits, and {@link StorageKeyUpkeep} provides encryption keys. {@code ControlService} creates them, and
 * gives each the function with which it appends. {@link RetryTopicExpiry} runs only if its setting is on.
 */
@NullMarked
package io.sluice.tenantmanager.service.upkeep;

import org.jspecify.annotations.NullMarked;
