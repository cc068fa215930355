package io.sluice.gatewaysqs.wire;

import io.sluice.protocol.ErrorCode;

/**
 * Why a request is refused, as Amazon SQS says it.
 *
 * @param message for people; SDKs show it
 */
public record Fault(Code code, String message) {
    /** The errors that clients know. Each has two names: one in JSON, one in the header and in XML. */
    public enum Code {
        ACCESS_DENIED("AccessDeniedException", "AccessDenied", 403),
        BATCH_ENTRY_IDS_NOT_DISTINCT("BatchEntryIdsNotDistinct", 400),
        BATCH_REQUEST_TOO_LONG("BatchRequestTooLong", 400),
        EMPTY_BATCH_REQUEST("EmptyBatchRequest", 400),
        INCOMPLETE_SIGNATURE("IncompleteSignature", "IncompleteSignature", 400),
        INTERNAL_FAILURE("InternalFailure", "InternalFailure", 500),
        INVALID_ACTION("InvalidAction", "InvalidAction", 400),
        INVALID_ADDRESS("InvalidAddress", "InvalidAddress", 404),
        INVALID_ATTRIBUTE_NAME("InvalidAttributeName", "InvalidAttributeName", 400),
        INVALID_ATTRIBUTE_VALUE("InvalidAttributeValue", "InvalidAttributeValue", 400),
        INVALID_BATCH_ENTRY_ID("InvalidBatchEntryId", 400),
        INVALID_CLIENT_TOKEN_ID("InvalidClientTokenId", "InvalidClientTokenId", 403),
        INVALID_MESSAGE_CONTENTS("InvalidMessageContents", "InvalidMessageContents", 400),
        INVALID_PARAMETER_VALUE("InvalidParameterValueException", "InvalidParameterValue", 400),
        MALFORMED_INPUT("SerializationException", "MalformedInput", 400),
        MESSAGE_NOT_INFLIGHT("MessageNotInflight", 400),
        MISSING_AUTHENTICATION_TOKEN("MissingAuthenticationToken", "MissingAuthenticationToken", 403),
        MISSING_PARAMETER("MissingRequiredParameterException", "MissingParameter", 400),
        OVER_LIMIT("OverLimit", "OverLimit", 403),
        QUEUE_DOES_NOT_EXIST("QueueDoesNotExist", "AWS.SimpleQueueService.NonExistentQueue", 400),
        QUEUE_NAME_EXISTS("QueueNameExists", "QueueAlreadyExists", 400),
        RECEIPT_HANDLE_IS_INVALID("ReceiptHandleIsInvalid", "ReceiptHandleIsInvalid", 404),
        REQUEST_THROTTLED("RequestThrottled", "RequestThrottled", 403),
        RESOURCE_NOT_FOUND("ResourceNotFoundException", "ResourceNotFoundException", 404),
        SERVICE_UNAVAILABLE("ServiceUnavailable", "ServiceUnavailable", 503),
        SIGNATURE_DOES_NOT_MATCH("SignatureDoesNotMatch", "SignatureDoesNotMatch", 403),
        TOO_MANY_ENTRIES_IN_BATCH_REQUEST("TooManyEntriesInBatchRequest", 400),
        UNKNOWN_OPERATION("UnknownOperationException", "UnknownOperationException", 404),
        UNSUPPORTED_OPERATION("UnsupportedOperation", 400);

        private final String type;
        private final String queryCode;
        private final int status;

        Code(String type, String queryCode, int status) {
            this.type = type;
            this.queryCode = queryCode;
            this.status = status;
        }

        Code(String type, int status) {
            this(type, "AWS.SimpleQueueService." + type, status);
        }

        /** Its name in JSON. */
        public String type() {
            return type;
        }

        /** Its name in XML, in the header, and for an entry of a batch. */
        public String queryCode() {
            return queryCode;
        }

        public int status() {
            return status;
        }

        /** Whether the client is to blame. */
        public boolean isOfSender() {
            return status < 500;
        }
    }

    public static Fault missing(String parameter) {
        return new Fault(Code.MISSING_PARAMETER, "The request must contain the parameter " + parameter + ".");
    }

    /** @param reason ends with a full stop */
    public static Fault invalid(String parameter, Object value, String reason) {
        return invalid("Value " + Text.shortened(String.valueOf(value)) + " for parameter " + parameter
                + " is invalid. Reason: " + reason);
    }

    public static Fault invalid(String message) {
        return new Fault(Code.INVALID_PARAMETER_VALUE, message);
    }

    public static Fault noQueue() {
        return new Fault(Code.QUEUE_DOES_NOT_EXIST, "The specified queue does not exist.");
    }

    /** What the rest of Sluice refused. */
    public static Fault of(ErrorCode code, String message) {
        return switch (code) {
            case UNAUTHENTICATED -> new Fault(Code.INVALID_CLIENT_TOKEN_ID, message);
            case FORBIDDEN, TENANT_SUSPENDED -> new Fault(Code.ACCESS_DENIED, message);
            case NOT_FOUND -> noQueue();
            case ALREADY_EXISTS -> new Fault(Code.QUEUE_NAME_EXISTS, message);
            case TOO_LARGE, BAD_FRAME -> invalid(message);
            case THROTTLED -> new Fault(Code.REQUEST_THROTTLED, message);
            case QUOTA_EXCEEDED -> new Fault(Code.OVER_LIMIT, message);
            case UNAVAILABLE -> new Fault(Code.SERVICE_UNAVAILABLE, message);
            case INTERNAL, OUT_OF_SEQUENCE, UNKNOWN_PRODUCER, CONFLICT, NO_ROUTE, QUEUE_FULL ->
                new Fault(Code.INTERNAL_FAILURE, message);
        };
    }
}
