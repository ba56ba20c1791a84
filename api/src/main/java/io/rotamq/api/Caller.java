package io.rotamq.api;

/**
 * Who sent a request.
 *
 * @param name of the token; empty without one
 */
public record Caller(String name, Role role) {
    public boolean hasToken() {
        return !name.isEmpty();
    }

    public void require(Role least) throws ApiException {
        if (!role.includes(least)) {
            throw ApiException.forbidden(
                    "this needs the role %s; the token %s has the role %s"
                            .formatted(least.label(), name, role.label()));
        }
    }
}
