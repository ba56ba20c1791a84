// The worker's deadline, under a clock that the test moves.
const assert = require("node:assert/strict");
const { mock, test } = require("node:test");
const { HeartbeatAnswer, Lease } = require("../src/lease.js");

let now = 0;
mock.method(performance, "now", () => now);

/** @param {Lease} lease */
function answer(lease) {
  lease.update(new HeartbeatAnswer(`heartbeat ${lease.sent}\ninterval 2000\nlease 15000\nstop-after 12000`));
}

function renewedLease() {
  const lease = new Lease();
  lease.heartbeat([]);
  answer(lease);
  return lease;
}

/** As the worker does, but no answer comes. @param {Lease} lease @param {number} millis */
function runFor(lease, millis) {
  for (let passed = 0; passed < millis; passed += 100) {
    now += 100;
    lease.tick();
    if (lease.isDue()) lease.heartbeat([]);
  }
}

test("it is lost at the deadline if the connection freezes", () => {
  const lease = renewedLease();
  runFor(lease, 11_900);
  assert.ok(!lease.isLost());
  runFor(lease, 100);
  assert.ok(lease.isLost());
});

test("a blocked loop loses neither its jobs nor its connection if the broker then answers", () => {
  const lease = renewedLease();
  now += 30_000;
  runFor(lease, 1000);
  assert.deepEqual([lease.isValid(), lease.isLost(), lease.isAnswerOverdue()], [false, false, false]);
  answer(lease);
  assert.ok(lease.isValid());
});

test("a blocked loop loses its jobs if the broker then does not answer", () => {
  const lease = renewedLease();
  now += 30_000;
  runFor(lease, 1100);
  assert.ok(lease.isLost());
});
