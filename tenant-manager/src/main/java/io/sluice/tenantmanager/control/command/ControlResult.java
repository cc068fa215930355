package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a control command: {@link Done} or {@link Refused}. */
public sealed interface ControlResult {
    /**
     * The command was applied or, in a preview, would be.
     *
     * @param created whether the object that it names did not exist before
     * @param tenant the tenant afterwards; null if the command concerns no tenant, or removed it
     * @param changes the differences; empty if everything was already as requested
     * @param tasks the tasks that data shards must confirm before the change is effective everywhere, including those
     *     of earlier commands on the same groups
     * @param index the control index of the command; 0 in a preview
     */
    record Done(boolean created, @Nullable TenantRecord tenant, List<Change> changes, List<Long> tasks, long index)
            implements ControlResult {}

    /**
     * The command was refused, and changed nothing.
     *
     * @param field the path of the offending field in the request, or empty
     * @param message what is wrong, and the remedy
     */
    record Refused(Reason reason, String field, String message) implements ControlResult {
        public static Refused invalid(String field, String message) {
            return new Refused(Reason.INVALID, field, message);
        }

        /** Returns a {@code FORBIDDEN} refusal with this text, or null if the text is null. */
        public static @Nullable Refused forbidden(@Nullable String why) {
            return why == null ? null : new Refused(Reason.FORBIDDEN, "", why);
        }

        public static Refused notFound(String message) {
            return new Refused(Reason.NOT_FOUND, "", message);
        }

        public static Refused conflict(String field, String message) {
            return new Refused(Reason.CONFLICT, field, message);
        }

        public static Refused quota(String field, String message) {
            return new Refused(Reason.QUOTA_EXCEEDED, field, message);
        }
    }

    /** One difference that a command makes. The values are texts, and are empty if there is none before or after. */
    record Change(String op, String what, String from, String to) {
        /** This prefix or {@link #STORAGE_OF}, followed by a group's name, describes a change that moves the group. */
        public static final String SHARD_OF = "shard of group ";

        public static final String STORAGE_OF = "storage of group ";

        public static Change create(String what) {
            return new Change("create", what, "", "");
        }

        /** @param settings what the new item has beside the defaults */
        public static Change create(String what, String settings) {
            return new Change("create", what, "", settings);
        }

        public static Change delete(String what) {
            return new Change("delete", what, "", "");
        }

        public static Change update(String what, String from, String to) {
            return new Change("update", what, from, to);
        }
    }

    enum Reason {
        INVALID,
        FORBIDDEN,
        NOT_FOUND,
        CONFLICT,
        QUOTA_EXCEEDED,
        /** A retry may succeed later. */
        UNAVAILABLE
    }
}
