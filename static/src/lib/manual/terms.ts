/**
 * Turns text into search terms, with stemming and synonyms, so that a query need not use the
 * manual's exact words.
 */

import { stemmer } from 'stemmer';

const STOP_WORDS = new Set(
  `a about am an and any anything are as at be been but by can could did do does doing for from get
  gets getting go goes got had has have how i if im in into is it its just let like ll m make me my myself
  instead look need of on onto or our please possible re s should so some something still such sure t than that the
  their them then there these they this thing to up us use using ve via want was way we were what
  whats when where whether which while who why will with would you your`.split(/\s+/),
);

/** Phrases and spellings that become one term. Most would lose their meaning as separate words. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/\bsingle[ -]sign[ -]on\b/g, 'sso'],
  [/\b(?:log|sign)(?:s|g?ed|g?ing)?[ -]?in\b/g, 'login'],
  [/\b(?:log|sign)(?:s|g?ed|g?ing)?[ -]?out\b/g, 'logout'],
  [/\b(?:two|2|second|multi)[ -]factor\b/g, '2fa'],
  [/\bback(?:s|ed|ing)?(?: it| everything)?[ -]up\b/g, 'backup'],
  [/\bset(?:s|ting)?(?: it)?[ -]up\b/g, 'setup'],
  [/\broll(?:s|ed|ing)?(?: it)?[ -]back\b/g, 'rollback'],
  [/\b(?:turn|switch)(?:s|ed|ing)?(?: it)? off\b/g, 'disable'],
  [/\b(?:turn|switch)(?:s|ed|ing)?(?: it)? on\b/g, 'enable'],
  [/\bget rid of\b/g, 'remove'],
  [/\blet'?s ?encrypt\b/g, 'letsencrypt'],
  [/\b(e|sub)-(?=mail|path|dir|folder|domain)/g, '$1'],
  [/\b(web|file|read|air)[ -](hook|site|system|only|gap)/g, '$1$2'],
  [/\b(?:can'?t|cannot|won'?t|(?:do|does|did|is|are|was|has|have)n'?t)\b/g, 'not'],
  [/\bnotif(?:y|ies|ied|ying)\b/g, 'notification'],
  [/\bforgot(?:ten)?\b/g, 'forgot'],
  [/\bweb (?:ui|interface|app)\b/g, 'dashboard'],
  [/\b(?:get |be |got )?(?:paged|pinged)\b/g, 'notification'],
  [/\b\d\d? ?[ap]m\b|\b(?:mid|to|over)night\b/g, 'night'],
  [/\bkept\b/g, 'keep'],
  [/\bsent\b/g, 'send'],
];

/** The words on each line are synonyms. A word may be on several lines. */
const SYNONYMS = `
  host machine server node computer box vps
  tracker agent client daemon
  dashboard ui gui interface frontend webui
  threshold limit trigger percent
  alert alarm warn
  notification alert message
  email mail smtp gmail
  phone mobile push android iphone ios ntfy pushover
  silence mute snooze suppress pause quiet
  maintenance downtime window
  flapping noisy spam repeat
  acknowledge ack
  escalate oncall escalation
  offline down unreachable dead disconnected
  failing dying dead broken bad fault
  crash die fail restart
  error problem fail wrong broken troubleshoot
  remove delete uninstall decommission retire purge
  add enroll register connect onboard new
  install setup deploy
  upgrade update outdated
  rollback downgrade revert
  move migrate transfer
  import migrate convert
  restore recover
  forgot lost reset locked recover
  rename name hostname alias nickname
  label tag group
  retention keep prune old
  history data database metrics
  space size storage usage full fill grow big large huge
  disk drive hdd ssd nvme
  disk filesystem partition mount volume
  smart smartctl
  flash sd sdcard emmc wear
  memory ram
  cpu processor
  network bandwidth traffic
  temperature temp hot heat overheat sensor
  gpu nvidia graphics
  ups battery nut power
  raid mdadm array
  zfs zpool
  container docker podman
  postgres postgresql
  localhost loopback
  kubernetes k8s k3s helm daemonset
  service systemd unit openrc launchd
  cron cronjob scheduled job timer nightly heartbeat deadman healthchecks
  check probe
  website site url endpoint http
  ping icmp
  tls ssl https
  certificate cert letsencrypt acme
  expire expiry expiration renew
  proxy nginx caddy traefik apache haproxy
  subpath subdirectory subfolder prefix path
  firewall port nat ufw iptables
  login authentication auth password
  sso oidc oauth openid saml ldap keycloak authentik authelia
  2fa mfa totp otp authenticator
  user account colleague coworker teammate people
  role permission privilege rights access
  readonly viewer guest
  token key bearer
  api rest curl
  chart graph plot
  export download csv excel spreadsheet
  custom own script plugin
  settings configuration config configure
  change edit set adjust
  directory folder
  environment env
  log journal journalctl debug
  public customer visitor
  uptime availability sla
  wall tv kiosk
  theme dark
  location region place
  interval frequency often
  mac macos osx
  windows powershell
  arm arm64 armv6 armv7 aarch64 raspberry pi
  requirements overhead footprint sizing heavy lightweight
`;

/** The words of `text` that carry meaning, in lower case. */
export function words(text: string): string[] {
  let lower = text.toLowerCase().replaceAll('’', "'");
  for (const [phrase, term] of PHRASES) lower = lower.replace(phrase, term);
  return lower.split(/[^\p{L}\p{N}]+/u).filter((word) => word !== '' && !STOP_WORDS.has(word));
}

/**
 * Words that are not stemmed, because the stemmer would confuse them with others, such as "window",
 * "export", "contain" and "set".
 */
const UNSTEMMED = ['windows', 'exporter', 'container', 'setting', 'authenticator'];

const stems = new Map<string, string>(
  UNSTEMMED.flatMap((word) => [word, `${word}s`].map((form) => [form, word] as const)),
);

/**
 * Stems a word, with a cache: stemming dominates indexing, and the manual has few distinct words.
 */
export function stem(word: string): string {
  const found = stems.get(word) ?? stemmer(word);
  stems.set(word, found);
  return found;
}

const groups = SYNONYMS.split('\n').map((line) => words(line).map(stem));

/** The stems of the synonyms of the stem `term`. */
export const synonyms = (term: string): string[] =>
  groups.flatMap((group) => (group.includes(term) ? group.filter((one) => one !== term) : []));
