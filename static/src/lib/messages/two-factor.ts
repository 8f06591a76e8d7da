/** Defines the texts for a user's two-factor authentication settings. */

export const TWO_FACTOR = {
  heading: 'Two-factor authentication (2FA)',
  off: 'Off. With 2FA, signing in also requires a code from an authenticator app.',
  on: (left: number) =>
    `On. Signing in requires a code from your authenticator app. ${left === 1 ? '1 recovery code is' : `${left} recovery codes are`} left.`,
  fewLeft: 'For new recovery codes, turn 2FA off and set it up again.',
  password: 'Your password',
} as const;

export const SET_UP = {
  open: 'Set up 2FA',
  heading: 'Set up two-factor authentication',
  scan: 'Scan this with an authenticator app, such as Aegis or Google Authenticator.',
  picture: 'QR code of the key',
  type: 'Or type this key into the app:',
  code: 'Code from the app',
  others: 'You will be signed out in other browsers.',
  submit: 'Turn on',
} as const;

export const RECOVERY = {
  heading: 'Save your recovery codes',
  text: '2FA is on. If you lose your phone, each of these codes signs you in once, together with your password. They are not shown again.',
} as const;

export const TURN_OFF = {
  open: 'Turn off 2FA',
  heading: 'Turn off two-factor authentication',
  text: 'Your password alone will sign you in. Your recovery codes will no longer work.',
  submit: 'Turn off',
} as const;
