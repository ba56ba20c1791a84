"""A job's way to its thread, which takes long on a busy machine."""

import asyncio
import threading
import unittest

from rotamq._delivery import Delivery
from rotamq._dispatcher import Dispatcher
from rotamq._job import Job
from rotamq._settings import Settings


class DispatcherTest(unittest.IsolatedAsyncioTestCase):
    async def test_a_job_that_is_stopped_before_its_thread_runs_does_not_begin(self) -> None:
        begun: list[Job] = []
        stopped, ended = threading.Event(), asyncio.Event()
        threading.setprofile(lambda *_: stopped.wait())
        self.addCleanup(threading.setprofile, None)
        dispatcher = Dispatcher(Settings("pool", {}), begun.append, threading.Event(), lambda: True, lambda: 0)
        self.addCleanup(dispatcher.close)
        job = Job()
        delivery = Delivery(job, job._output, "name", "key", lambda *_: ended.set(), None, None, None)

        dispatcher.submit(delivery)
        dispatcher.schedule()
        await asyncio.sleep(0)
        self.assertTrue(dispatcher.abandon(delivery, "lost"))
        stopped.set()
        await ended.wait()

        self.assertEqual(begun, [])
