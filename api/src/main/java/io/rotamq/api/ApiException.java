package io.rotamq.api;

import java.util.Map;

/** A refused request. Stackless; the message is for the operator. */
public final class ApiException extends Exception {
    private static final long serialVersionUID = 1L;
    private final int status;
    private final transient Map<String, ?> fields;

    public ApiException(int status, String detail) {
        this(status, detail, Map.of());
    }

    /** With further fields for the body of the response. */
    public ApiException(int status, String detail, Map<String, ?> fields) {
        super(detail, null, false, false);
        this.status = status;
        this.fields = fields;
    }

    Map<String, ?> fields() {
        return fields;
    }

    public static ApiException badRequest(String detail) {
        return new ApiException(400, detail);
    }

    public static ApiException forbidden(String detail) {
        return new ApiException(403, detail);
    }

    public static ApiException notFound(String detail) {
        return new ApiException(404, detail);
    }

    public static ApiException conflict(String detail) {
        return new ApiException(409, detail);
    }

    public static ApiException unavailable(String detail) {
        return new ApiException(503, detail);
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
