package io.rotamq.core.stream.model;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which slots of a cluster hold a stream's partitions.
 *
 * @param wanted the option {@code slots}; 0 if it was never given
 * @param places by partition. Empty on a standalone broker, and for a stream that an earlier
 *     release can read, whose places follow from its name
 */
public record SlotMap(int wanted, List<Place> places) {
    public static final SlotMap NONE = new SlotMap(0, List.of());
    private static final String WANTED = "slots";
    private static final String PLACES = "slot-map";

    /**
     * Where one partition is.
     *
     * @param moves how often it has moved
     * @param target the slot that it is being copied to, or {@link #NO_SLOT}
     * @param source the slot that has yet to delete its copy, or {@link #NO_SLOT}
     */
    public record Place(int slot, int moves, int target, int source) {
        public static final int NO_SLOT = -1;

        public static Place in(int slot) {
            return new Place(slot, 0, NO_SLOT, NO_SLOT);
        }

        public Place movingTo(int next) {
            return new Place(slot, moves, next, NO_SLOT);
        }

        public Place arrived() {
            return new Place(
                    /* slot= */ target, moves + 1, /* target= */ NO_SLOT, /* source= */ slot);
        }

        public Place released() {
            return new Place(slot, moves, NO_SLOT, NO_SLOT);
        }

        public boolean isSettled() {
            return target == NO_SLOT && source == NO_SLOT;
        }

        /** Where it will be when its move has ended. */
        public int destination() {
            return target == NO_SLOT ? slot : target;
        }

        /** The slots that hold some of it. */
        public List<Integer> slots() {
            return isSettled() ? List.of(slot) : List.of(slot, Math.max(target, source));
        }
    }

    public SlotMap {
        places = List.copyOf(places);
    }

    public boolean isSettled() {
        return places.stream().allMatch(Place::isSettled);
    }

    /** The slots that the partitions will be in when their moves have ended. */
    public static Set<Integer> destinations(List<Place> places) {
        return places.stream().map(Place::destination).collect(Collectors.toSet());
    }

    /** This map after a declaration, which can ask for slots but not place partitions. */
    SlotMap declared(SlotMap declaration) {
        return declaration.wanted == 0 ? this : new SlotMap(declaration.wanted, places);
    }

    /** As names and values of a stored definition. */
    public Map<String, String> encode() {
        Map<String, String> fields = new TreeMap<>();
        if (wanted > 0) {
            fields.put(WANTED, Integer.toString(wanted));
        }
        if (!places.isEmpty()) {
            fields.put(PLACES, places.stream().map(SlotMap::text).collect(Collectors.joining(" ")));
        }
        return fields;
    }

    /** With one field of {@link #encode}; other names change nothing. */
    public SlotMap decode(String name, String value) {
        return switch (name) {
            case WANTED -> new SlotMap(Integer.parseInt(value), places);
            case PLACES ->
                    new SlotMap(
                            wanted, Arrays.stream(value.split(" ")).map(SlotMap::place).toList());
            default -> this;
        };
    }

    private static String text(Place place) {
        return place.equals(Place.in(place.slot))
                ? Integer.toString(place.slot)
                : place.slot + "," + place.moves + "," + place.target + "," + place.source;
    }

    private static Place place(String text) {
        int[] fields = Arrays.stream(text.split(",")).mapToInt(Integer::parseInt).toArray();
        return fields.length == 1
                ? Place.in(fields[0])
                : new Place(fields[0], fields[1], fields[2], fields[3]);
    }
}
