/**
 * Decides each control command. A rule records the command's changes in a {@code ChangeSet} and returns null, or
 * returns a refusal. The audit log stores the texts of both, so they are replicated state and must not be reworded.
 */
@NullMarked
package io.sluice.tenantmanager.control.rules;

import org.jspecify.annotations.NullMarked;
