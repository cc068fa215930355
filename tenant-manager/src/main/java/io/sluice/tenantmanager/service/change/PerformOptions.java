package io.sluice.tenantmanager.service.change;

/**
 * The options with which {@link ChangeRequests#perform} makes a change.
 *
 * @param dryRun whether the change is only checked, and not made
 * @param keepMessages whether the change is refused if it drops messages
 * @param reportsLosses whether the response lists what the change drops; if not, shards are asked only if their
 *     responses can refuse the change
 * @param waitMs the maximum wait until the change has taken effect; 0 waits neither for shards nor for other nodes
 */
public record PerformOptions(
        boolean dryRun, boolean keepMessages, boolean reportsLosses, long waitMs, SafetyOptions safety) {
    /** The options for a change whose response cannot list what it drops, as in the protocols of other brokers. */
    public static final PerformOptions UNREPORTED = new PerformOptions(
            /* dryRun= */ false,
            /* keepMessages= */ false,
            /* reportsLosses= */ false,
            ChangeRequests.CONFIRM_WAIT_MS,
            SafetyOptions.NONE);

    /** The options for one step of a longer change, which waits for no confirmation. */
    public static final PerformOptions STEP = new PerformOptions(
            /* dryRun= */ false,
            /* keepMessages= */ false,
            /* reportsLosses= */ false,
            /* waitMs= */ 0,
            SafetyOptions.NONE);

    public static final PerformOptions DRY_RUN = new PerformOptions(
            /* dryRun= */ true,
            /* keepMessages= */ false,
            /* reportsLosses= */ true,
            /* waitMs= */ 0,
            SafetyOptions.NONE);
}
