// The fields of users, ACL rules and certificates that the dashboard reads.
declare namespace Api {
  interface AccessOrigin {
    source: "file" | "runtime";
    "changed-at": string | null;
    "changed-by": string | null;
  }
  interface MqttUser extends AccessOrigin {
    name: string;
    generated: boolean;
  }
  interface MqttUsers extends List<MqttUser> {
    "names-verified": boolean;
    "anonymous-allowed": boolean;
    warnings: string[];
  }
  interface UserChange {
    items: { name: string; password?: string }[];
  }
  interface AclRule extends AccessOrigin {
    number: number;
    id: string | null;
    permission: "allow" | "deny";
    action: string;
    topic: string;
    user: string;
    client: string;
    anonymous: boolean;
    problem?: string | null;
  }
  interface Acl {
    items: AclRule[];
    otherwise: "allow" | "deny";
    warnings: string[];
  }
  interface AclDecision {
    allowed: boolean;
    reason: string;
    rule: AclRule | null;
    warnings: string[];
  }
  interface Certificate extends AccessOrigin {
    name: string;
    serial: string;
    state: "valid" | "revoked" | "expired";
    "expires-at": string;
  }
  interface Certificates extends List<Certificate> {
    "can-issue": boolean;
    warnings: string[];
  }
  interface IssuedCertificate extends Certificate {
    certificate: string;
    "private-key": string;
    ca: string;
  }
}
