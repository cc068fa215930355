package io.sluice.testsupport;

import java.lang.reflect.Method;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips the cases of a {@link Sampled} test that are not in the share of the commit. */
final class CommitShare implements ExecutionCondition {
    /** The commit id, or any other text. If it is missing or empty, all cases run. */
    static final String PROPERTY = "sluice.test.share";

    /** The stage "reports" of CI knows the skipped cases by this text. */
    private static final String LEFT_OUT = "not in the share of this commit";

    private static final Pattern CASE_NUMBER = Pattern.compile("\\[test-template-invocation:#(\\d+)]$");

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String commit = context.getConfigurationParameter(PROPERTY).orElse("");
        Matcher number = CASE_NUMBER.matcher(context.getUniqueId());
        if (commit.isEmpty() || !number.find()) {
            return ConditionEvaluationResult.enabled("all cases run");
        }
        Method test = context.getRequiredTestMethod();
        int oneIn = test.getAnnotation(Sampled.class).oneIn();
        return includes(commit, test.getName(), Integer.parseInt(number.group(1)), oneIn)
                ? ConditionEvaluationResult.enabled("in the share of this commit")
                : ConditionEvaluationResult.disabled(LEFT_OUT);
    }

    /** Takes every n-th case, from a start that differs between commits and between tests. */
    static boolean includes(String commit, String test, int caseNumber, int oneIn) {
        return caseNumber % oneIn == new SplittableRandom((commit + test).hashCode()).nextInt(oneIn);
    }
}
