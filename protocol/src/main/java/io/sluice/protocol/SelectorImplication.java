package io.sluice.protocol;

import io.sluice.protocol.SelectorTerm.Op;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Proves that some conditions are true for every message for which others are true. It understands AND, OR, NOT, IN,
 * BETWEEN and comparisons with numbers; any other condition implies only itself. Each rule also holds for the truth
 * value "unknown". Each instance serves one proof.
 */
final class SelectorImplication {
    /** The search gives up after so many comparisons, which take a few milliseconds. */
    private static final int MAX_STEPS = 100_000;

    /** Below this magnitude, a number compares with a long and with a double in the same way. */
    private static final double MAX_EXACT = 0x1p53;

    private int stepsLeft = MAX_STEPS;

    /** A condition in which NOT applies only to atoms. */
    private sealed interface Formula {}

    /** An AND if {@code all} is true, and otherwise an OR. Without parts, they are TRUE and FALSE. */
    private record Junction(boolean all, Set<Formula> parts) implements Formula {}

    private record Atom(SelectorTerm term, boolean negated) implements Formula {}

    /** States that the subject is a number from {@code min} to {@code max}. An open end is excluded. */
    private record Range(SelectorTerm subject, double min, boolean minOpen, double max, boolean maxOpen)
            implements Formula {

        boolean isWithin(Range other) {
            return (min > other.min || min == other.min && (minOpen || !other.minOpen))
                    && (max < other.max || max == other.max && (maxOpen || !other.maxOpen))
                    && subject.equals(other.subject);
        }
    }

    private SelectorImplication() {}

    /** Returns true if all conclusions are proven to hold whenever all premises do. */
    static boolean holds(List<SelectorTerm> premises, List<SelectorTerm> conclusions) {
        return new SelectorImplication().implies(junction(true, premises, false), junction(true, conclusions, false));
    }

    private boolean implies(Formula premise, Formula conclusion) {
        if (--stepsLeft < 0) {
            return false;
        } else if (premise instanceof Junction or && !or.all) {
            return or.parts.stream().allMatch(part -> implies(part, conclusion));
        } else if (conclusion instanceof Junction and && and.all) {
            return and.parts.stream().allMatch(part -> implies(premise, part));
        } else if (has(conclusion, premise) || has(premise, conclusion)) {
            return true;
        } else if (premise instanceof Range inner && conclusion instanceof Range outer) {
            return inner.isWithin(outer);
        }
        for (Formula part : parts(conclusion)) {
            if (implies(premise, part)) {
                return true;
            }
        }
        for (Formula part : parts(premise)) {
            if (implies(part, conclusion)) {
                return true;
            }
        }
        return premise instanceof Atom && premise.equals(conclusion);
    }

    /** Looks a part up by its hash code, so that two long IN lists take few steps. */
    private static boolean has(Formula junction, Formula part) {
        return !(part instanceof Junction) && parts(junction).contains(part);
    }

    private static Set<Formula> parts(Formula formula) {
        return formula instanceof Junction junction ? junction.parts : Set.of();
    }

    private static Formula formula(SelectorTerm term, boolean negated) {
        return switch (term.op()) {
            case NOT -> formula(term.operand(0), !negated);
            case TRUE, AND -> junction(!negated, term.operands(), negated);
            case FALSE, OR -> junction(negated, term.operands(), negated);
            case IN -> junction(negated, equalities(term), negated);
            case BETWEEN -> junction(!negated, outside(term), !negated);
            case EQUAL, LESS -> comparison(term, negated);
            default -> new Atom(term, negated);
        };
    }

    private static List<SelectorTerm> equalities(SelectorTerm in) {
        return in.operands().stream()
                .skip(1)
                .map(value -> SelectorTerm.of(Op.EQUAL, in.operand(0), value))
                .toList();
    }

    private static List<SelectorTerm> outside(SelectorTerm between) {
        return List.of(
                SelectorTerm.of(Op.LESS, between.operand(0), between.operand(1)),
                SelectorTerm.of(Op.LESS, between.operand(2), between.operand(0)));
    }

    private static Junction junction(boolean all, List<SelectorTerm> terms, boolean negated) {
        Set<Formula> parts = new LinkedHashSet<>();
        for (SelectorTerm term : terms) {
            Formula part = formula(term, negated);
            if (part instanceof Junction inner && inner.all == all) {
                parts.addAll(inner.parts);
            } else {
                parts.add(part);
            }
        }
        return new Junction(all, parts);
    }

    /** Returns a range for a comparison with a number, and otherwise an atom. */
    private static Formula comparison(SelectorTerm term, boolean negated) {
        Double right = exactNumber(term.operand(1));
        Double limit = right == null ? exactNumber(term.operand(0)) : right;
        if (limit == null || term.op() == Op.EQUAL && negated) {
            return new Atom(term, negated);
        }
        SelectorTerm subject = term.operand(right == null ? 1 : 0);
        if (term.op() == Op.EQUAL) {
            return new Range(subject, limit, /* minOpen= */ false, limit, /* maxOpen= */ false);
        }
        boolean isUpperLimit = (right != null) != negated;
        return isUpperLimit
                ? new Range(subject, Double.NEGATIVE_INFINITY, /* minOpen= */ true, limit, !negated)
                : new Range(subject, limit, !negated, Double.POSITIVE_INFINITY, /* maxOpen= */ true);
    }

    private static @Nullable Double exactNumber(SelectorTerm term) {
        double value = SelectorNumbers.indexed(term.number());
        return term.op() == Op.NUMBER && Math.abs(value) < MAX_EXACT ? value : null;
    }
}
