package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of a command. */
public sealed interface ControlResult {
    /**
     * It was done (or, in a preview, would be).
     *
     * @param created whether the thing that it named did not exist before
     * @param tenant the tenant afterwards, null where it concerns none or removed it
     * @param changes what it changed; empty when everything was as asked already
     * @param tasks what data shards must confirm before it is in force everywhere, those of earlier commands on the
     *     same groups included
     * @param index control index of the command, 0 in a preview
     */
    record Done(boolean created, @Nullable TenantRecord tenant, List<Change> changes, List<Long> tasks, long index)
            implements ControlResult {}

    /**
     * It was refused and changed nothing.
     *
     * @param field where in the request, or empty
     * @param message what is wrong and what to do about it
     */
    record Refused(Reason reason, String field, String message) implements ControlResult {
        public static Refused invalid(String field, String message) {
            return new Refused(Reason.INVALID, field, message);
        }

        /** @param why null if nothing forbids it; then the result is null too */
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

    /** One difference; values as text, empty where there was or will be nothing. */
    record Change(String op, String what, String from, String to) {
        /** With the name of a group, these two say that it moves. */
        public static final String SHARD_OF = "shard of group ";

        public static final String STORAGE_OF = "storage of group ";

        public static Change create(String what) {
            return new Change("create", what, "", "");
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
        /** Later it may be possible. */
        UNAVAILABLE
    }
}
