package io.sluice.connect.cdc;

/** Leaves a run from within a wait or a batch, without a failure: the tenure is over, or it must start again. */
final class RunEnded extends RuntimeException {
    private static final long serialVersionUID = 1;
}
