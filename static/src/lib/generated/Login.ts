// Generated from the code by `make reference`; do not edit.
import type { Lack } from "./Lack";
import type { LoginState } from "./LoginState";
import type { Remedy } from "./Remedy";
import type { Role } from "./Role";

/**
 * `GET /api/v1/session`: who looks at the dashboard, and what they may do.
 */
export type Login = { 
/**
 * Whether somebody has to sign in.
 */
state: LoginState, 
/**
 * Whether this browser signed in, and can sign out.
 */
can_sign_out: boolean, 
/**
 * Whether it can also sign out all other browsers of the user. With a link it cannot, as
 * others may have the same one.
 */
can_sign_out_everywhere: boolean, 
/**
 * The name of the user, or of the link.
 */
name?: string, 
/**
 * What they may do; absent while they have to sign in.
 */
role?: Role, 
/**
 * When they have to sign in again.
 */
ends_ms?: number, 
/**
 * `true` when other hosts are served without a login, and no setting says that this is
 * intended.
 */
open_to_others?: boolean, 
/**
 * The text of the button that leads to the OpenID Connect provider; only while they have to
 * sign in, at a server that has one.
 */
sso_label?: string, 
/**
 * How to get HTTPS; only while others could read a password on its way to this server.
 */
https_remedy?: Remedy, 
/**
 * What this server lacks, so that the dashboard offers nothing that cannot work; absent while
 * they have to sign in.
 */
lacks?: Array<Lack>, };
