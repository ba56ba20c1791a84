const { Dead } = require("rotamq");

module.exports = async function handle(job) {
  const { url } = job.json();
  if (!url) throw new Dead("no url");
  await fetch(url, { signal: job.signal });
};
