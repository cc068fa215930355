package io.sluice.mixed.run;

/** A broken rule. It is an error, so that it passes the code that takes a client's exception for a refusal. */
public final class Finding extends AssertionError {
    private static final long serialVersionUID = 1;

    /** What the judge knows. */
    public enum Rule {
        MESSAGES,
        TRANSACTIONS,
        ORDER,
        TIMEOUTS,
        SHARES,
        PERMISSIONS,
        QUOTAS,
        NODES,
        HEAP,
        IDLE
    }

    private final Rule rule;
    private final boolean certain;

    public Finding(Rule rule, String text) {
        this(rule, text, true);
    }

    private Finding(Rule rule, String text, boolean certain) {
        super(rule + ": " + text);
        this.rule = rule;
        this.certain = certain;
    }

    /** The late effect of an earlier operation could look the same, so this counts only if a replay shows it too. */
    public static Finding suspected(Rule rule, String text) {
        return new Finding(rule, text, false);
    }

    public Rule rule() {
        return rule;
    }

    public boolean certain() {
        return certain;
    }
}
