package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.limits.LimitRule;
import java.util.List;

/** The control commands that change a tenant's {@link LimitRule}s, such as a rate limit for one queue or API key. */
public sealed interface LimitCommand extends ControlCommand {
    String tenant();

    @Override
    default String target() {
        return tenant();
    }

    @Override
    default int since() {
        return FormatFeature.LIMIT_RULES.since();
    }

    /** @param remove matched by {@link LimitRule#name} */
    record PatchRules(String tenant, List<LimitRule> set, List<LimitRule> remove) implements LimitCommand {
        @Override
        public String action() {
            return "patch limit rules";
        }

        @Override
        public int since() {
            return Math.max(LimitRule.since(set), LimitRule.since(remove));
        }
    }

    /** Removes the temporary rules that have ended. */
    record ExpireRules(String tenant) implements LimitCommand {
        @Override
        public String action() {
            return "expire limit rules";
        }
    }
}
