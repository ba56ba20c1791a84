package io.rotamq.testkit;

import io.rotamq.commands.connection.OwnerProof;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;

/** Calls an admin port as the commands do: with the broker's own token, if it asks for that. */
public final class OwnerRequests {
    private OwnerRequests() {}

    /** A request that has a token is sent as it is. */
    public static HttpResponse<String> send(HttpClient http, HttpRequest request) {
        try {
            String challenge = OwnerProof.newChallenge();
            HttpResponse<String> response =
                    http.send(
                            with(request, OwnerProof.CHALLENGE_HEADER, challenge),
                            BodyHandlers.ofString());
            String proof = response.headers().firstValue(OwnerProof.PROOF_HEADER).orElse("");
            Optional<String> token =
                    response.statusCode() == 401
                            ? OwnerProof.verify(proof, challenge, request.uri())
                            : Optional.empty();
            return token.isEmpty()
                    ? response
                    : http.send(
                            with(request, "Authorization", "Bearer " + token.get()),
                            BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static HttpRequest with(HttpRequest request, String header, String value) {
        return HttpRequest.newBuilder(request, (_, _) -> true).header(header, value).build();
    }
}
