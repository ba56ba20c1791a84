/** @import { Page } from "../lib/page.js" */
import { accessTabs, origin, showSecret, warningNotices } from "../components/access.js";
import { actionButton, change } from "../components/dialogs.js";
import { field, input } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { badge, empty, heading, link, name } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { dateTime } from "../lib/format.js";

const TONES = /** @type {const} */ ({ valid: "good", revoked: "bad", expired: "neutral" });

/** @param {Page} page */
export function certificatesView(page) {
  const list = new PagedList(page, { title: "Certificates" });
  const notices = h("div.stack");
  page.poll(5000, async (get) => {
    /** @type {Api.Certificates} */
    const certificates = await get("/certificates", list.query);
    const none = certificates["can-issue"]
      ? empty("No certificates yet", "Issue one here, or with:", "rotamq cert issue device-17")
      : empty("This broker has no CA for devices", "This makes one, and prints its settings:", "rotamq cert init");
    patch(notices, warningNotices(certificates.warnings));
    list.show(certificates, (items) => certificatesTable(items, page), none);
  });
  return [
    heading("Certificates", "The device certificates that this broker has issued.", issueButton(page)),
    accessTabs(),
    notices,
    list.element,
  ];
}

/** @param {Api.Certificate[]} certificates @param {Page} page */
function certificatesTable(certificates, page) {
  return table(certificates, (each) => each.serial, {
    Device: (each) => link(name(each.name), "clients", { search: each.name }),
    State: (each) => badge(each.state, TONES[each.state]),
    Expires: (each) => dateTime(each["expires-at"]),
    Serial: (each) => name(each.serial),
    Changed: origin,
    Action: (each) => each.state === "valid" && revokeButton(each, page),
  });
}

/** @param {Page} page */
function issueButton(page) {
  return actionButton({
    label: "Issue certificate",
    question: () => "The broker makes a key and a certificate, and keeps no copy of the key.",
    fields: () => [
      field("Name", input("name", { required: true, maxlength: 64 }), "The device's user name."),
      field("Validity", input("validity", { placeholder: "1825d" })),
    ],
    async run({ name, validity }) {
      /** @type {Api.IssuedCertificate} */
      const issued = await change("POST", "/certificates", { body: { name: name.trim(), validity } });
      page.refresh();
      showSecret(
        "Issued certificate",
        "Download the key now: it cannot be shown again.",
        h(
          "div.actions",
          download(`${issued.name}.key`, issued["private-key"]),
          download(`${issued.name}.pem`, issued.certificate),
          download("client-ca.pem", issued.ca),
        ),
      );
      return "Certificate issued.";
    },
  });
}

/** @param {string} file @param {string} pem */
function download(file, pem) {
  return h("a.button", { download: file, href: `data:application/x-pem-file,${encodeURIComponent(pem)}` }, file);
}

/** @param {Api.Certificate} certificate @param {Page} page */
function revokeButton(certificate, page) {
  return actionButton({
    label: "Revoke",
    destructive: true,
    question: () => [
      "Revoke this certificate of ",
      name(certificate.name),
      "? Its device is disconnected on all nodes. This cannot be undone.",
    ],
    async run() {
      await change("DELETE", "/certificates", { query: { serial: certificate.serial } });
      page.refresh();
      return "Certificate revoked.";
    },
  });
}
