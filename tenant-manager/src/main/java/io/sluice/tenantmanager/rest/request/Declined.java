package io.sluice.tenantmanager.rest.request;

/** Ends a handler or a chain of futures with a {@link Problem} as the response; see {@link Request#fail}. */
public final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient Problem problem;

    public Declined(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public static Declined invalid(String field, String detail) {
        return new Declined(Problem.invalid(field, detail));
    }

    public static Declined notFound(String detail) {
        return new Declined(Problem.notFound(detail));
    }
}
