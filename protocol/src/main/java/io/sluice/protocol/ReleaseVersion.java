package io.sluice.protocol;

/** The version by which people know this release. Its second number is {@link FormatVersion#NEWEST}. */
public final class ReleaseVersion {
    public static final String NUMBER = "0.7.0";

    /** What every command prints for {@code --version}. */
    public static final String LINE = "sluice " + NUMBER;

    private ReleaseVersion() {}
}
