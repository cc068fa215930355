package io.sluice.tenantmanager.control.limits;

import org.jspecify.annotations.Nullable;

/** A requested value of the setting {@code compression}. The names are in the control log: never rename one. */
public enum CompressionChoice {
    ZSTD,
    NONE,
    /** Removes the value. A tenant then has the value of its plan. */
    UNSET;

    /** The name of the setting in the admin API. */
    public static final String FIELD = "compression";

    /** @param label a value that the admin API has validated, or null */
    public static CompressionChoice ofLabel(@Nullable String label) {
        if (label == null) {
            return UNSET;
        }
        return label.equals(label(true)) ? ZSTD : NONE;
    }

    /** Returns the value that the admin API shows. */
    public static String label(boolean compresses) {
        return compresses ? "zstd" : "none";
    }

    /** Returns the value of {@link LimitSettings#compression}. */
    @Nullable
    Boolean stored() {
        return this == UNSET ? null : Boolean.valueOf(this == ZSTD);
    }
}
