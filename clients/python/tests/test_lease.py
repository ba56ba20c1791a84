"""The worker's deadline, under a clock that the test moves."""

import unittest

from rotamq._lease import HeartbeatAnswer, Lease


class LeaseTest(unittest.TestCase):
    def setUp(self) -> None:
        self.now = 100.0
        self.lease = Lease(lambda: self.now)

    def answer(self, *lines: str, lease: int = 15_000) -> None:
        head = [f"heartbeat {self.lease.sent}", "interval 2000", f"lease {lease} more", "unknown line"]
        self.lease.update(HeartbeatAnswer("\n".join([*head, *lines])))

    def renew(self) -> None:
        self.lease.heartbeat([])
        self.answer("stop-after 12000")

    def run_for(self, seconds: float) -> None:
        """As the worker does, but no answer comes."""
        for _ in range(int(seconds * 8)):
            self.now += 1 / 8
            self.lease.tick()
            if self.lease.is_due():
                self.lease.heartbeat([])

    def test_there_is_none_until_an_answer_renews_it(self) -> None:
        self.lease.heartbeat([])
        self.answer()
        self.assertFalse(self.lease.is_valid())
        self.answer("stop-after 12000")
        self.assertTrue(self.lease.is_valid())

    def test_counts_from_the_sending_of_the_heartbeat_and_outlasts_the_connection(self) -> None:
        self.lease.heartbeat([])
        self.now += 4
        self.answer("stop-after 12000")
        self.lease.connection_ended()
        self.now += 7.875
        self.assertFalse(self.lease.is_lost())
        self.now += 0.125
        self.assertTrue(self.lease.is_lost())

    def test_is_lost_at_the_deadline_if_the_connection_freezes(self) -> None:
        self.renew()
        self.run_for(11.875)
        self.assertFalse(self.lease.is_lost())
        self.run_for(0.125)
        self.assertTrue(self.lease.is_lost())

    def test_a_blocked_loop_loses_neither_its_jobs_nor_its_connection_if_the_broker_then_answers(self) -> None:
        self.renew()
        self.now += 30
        self.run_for(0.5)
        self.assertEqual((self.lease.is_valid(), self.lease.is_lost()), (False, False))
        self.assertFalse(self.lease.is_broker_silent(heard=100))
        self.answer("stop-after 12000")
        self.assertTrue(self.lease.is_valid())

    def test_a_blocked_loop_loses_its_jobs_if_the_broker_then_does_not_answer(self) -> None:
        self.renew()
        self.now += 30
        self.run_for(1.25)
        self.assertTrue(self.lease.is_lost())

    def test_a_broker_that_still_sends_bytes_is_not_silent(self) -> None:
        self.renew()
        self.run_for(7)
        self.assertTrue(self.lease.is_broker_silent(heard=100))
        self.assertFalse(self.lease.is_broker_silent(heard=self.now - 1))

    def test_a_lease_of_zero_lasts_as_long_as_the_connection(self) -> None:
        self.lease.heartbeat([])
        self.answer(lease=0)
        self.run_for(20)
        self.assertFalse(self.lease.is_lost() or self.lease.is_broker_silent(heard=100))
        self.lease.connection_ended()
        self.assertTrue(self.lease.is_lost())

    def test_heartbeats_come_often_enough_for_a_short_keep_alive(self) -> None:
        self.lease.keep_alive = 1
        self.renew()
        self.run_for(2)
        self.assertEqual(self.lease.sent, 5)
