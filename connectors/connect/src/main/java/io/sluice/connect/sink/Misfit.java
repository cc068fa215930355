package io.sluice.connect.sink;

/** A message does not fit the table as the sink has read it. The text becomes the reason of its dead letter. */
final class Misfit extends Exception {
    private static final long serialVersionUID = 1;

    Misfit(String reason) {
        super(reason, null, false, false);
    }
}
