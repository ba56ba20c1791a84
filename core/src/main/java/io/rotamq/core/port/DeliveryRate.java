package io.rotamq.core.port;

/**
 * So many deliveries per period.
 *
 * @param count 0 for no limit
 */
public record DeliveryRate(int count, long periodMillis) {
    public static final DeliveryRate UNLIMITED = new DeliveryRate(0, 1_000);

    /** The reverse of {@link #toString}. */
    public static DeliveryRate decode(String stored) {
        int slash = stored.indexOf('/');
        return new DeliveryRate(
                Integer.parseInt(stored.substring(0, slash)),
                Long.parseLong(stored.substring(slash + 1)));
    }

    public boolean isLimited() {
        return count > 0;
    }

    public double perSecond() {
        return count * 1e3 / periodMillis;
    }

    /** The stored form. */
    @Override
    public String toString() {
        return count + "/" + periodMillis;
    }
}
