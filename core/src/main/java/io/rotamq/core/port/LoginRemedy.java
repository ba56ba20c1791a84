package io.rotamq.core.port;

/**
 * What an operator can do about a login that is refused or revoked, for the causes that share a
 * reason code. Clients are not told, since it names the broker's settings.
 */
public enum LoginRemedy {
    NO_USER("Give the client a user name and password. rotamq users add creates them."),
    PASSWORD(
            "Correct the client's user name or password. rotamq users list shows the users, and"
                    + " rotamq users passwd sets a password."),
    TOKEN("Give the client a new token, or correct security.jwt."),
    LOGIN_SERVICE("The service at security.http.login.url has decided this. See its log."),
    CERTIFICATE("Give the client a new certificate, as with rotamq cert issue."),
    CLIENT_ID("Change the client's identifier, or security.client-id."),
    BAN("To lift the ban, run rotamq clients unban."),
    WILL(
            "Allow the client to publish on its will's topic with rotamq acl add, or give it"
                    + " another will.");

    private final String text;

    LoginRemedy(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
