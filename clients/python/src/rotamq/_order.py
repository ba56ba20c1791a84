"""Keeps jobs from overtaking one that is retried, in groups that send several jobs of a partition at a time."""


class PartitionOrder:
    """The successors of a failed job go back to the broker too, also those that are still on their way.

    The broker does not say when it gives a job up. But it sends the lowest offset first, so a job that comes again
    shows that those which went back before it, and have not come, are finished.
    """

    def __init__(self) -> None:
        self._returned: dict[int, dict[int, None]] = {}
        """By partition, the offsets in the order in which they went back."""

    def returned(self, partition: int, offset: int) -> None:
        offsets = self._returned.setdefault(partition, {})
        offsets.pop(offset, None)
        offsets[offset] = None

    def admits(self, partition: int, offset: int) -> bool:
        offsets = self._returned.get(partition, {})
        if offset in offsets:
            in_order = list(offsets)
            for each in in_order[: in_order.index(offset) + 1]:
                if each <= offset:
                    del offsets[each]
        return all(each > offset for each in offsets)
