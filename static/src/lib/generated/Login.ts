// Generated from the code by `make reference`; do not edit.
import type { Lack } from "./Lack";
import type { LoginState } from "./LoginState";
import type { Remedy } from "./Remedy";
import type { Role } from "./Role";

/**
 * `GET /api/v1/session`: who is viewing the dashboard, and what they may do.
 */
export type Login = { 
/**
 * Whether the visitor has to sign in.
 */
state: LoginState, 
/**
 * Whether this browser signed in, and can sign out.
 */
can_sign_out: boolean, 
/**
 * Whether this browser can also sign out all other browsers of the user. With an access link
 * it cannot, because other people may use the same link.
 */
can_sign_out_everywhere: boolean, 
/**
 * The name of the user, or of the access link.
 */
name?: string, 
/**
 * The visitor's role; absent while the visitor has to sign in.
 */
role?: Role, 
/**
 * When the visitor's session or token expires.
 */
ends_ms?: number, 
/**
 * The text of the button that leads to the OpenID Connect provider. Present only if the server
 * has a provider and the visitor has to sign in.
 */
sso_label?: string, 
/**
 * How to enable HTTPS. Present only if the request used plain HTTP, so that others could read
 * a password.
 */
https_remedy?: Remedy, 
/**
 * `true` if the visitor has to sign in, and got a certificate of the hub's own CA. The CA's
 * certificate is at `/resources-ca.crt`.
 */
has_own_ca?: boolean, 
/**
 * The features that this server runs without, so that the dashboard does not offer them;
 * absent while the visitor has to sign in.
 */
lacks?: Array<Lack>, };
