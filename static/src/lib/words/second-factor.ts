/** The words of a user's second factor in the settings. */

export const SECOND_FACTOR = {
  heading: 'Second factor',
  off: 'Off. With it, signing in also needs a code from an app on your phone.',
  on: (left: number) =>
    `On. Signing in needs a code from your app. ${left === 1 ? '1 recovery code is' : `${left} recovery codes are`} left.`,
  fewLeft: 'For new recovery codes, turn it off and set it up again.',
  password: 'Your password',
} as const;

export const SET_UP = {
  open: 'Set up a second factor…',
  heading: 'Set up a second factor',
  scan: 'Scan this with an authenticator app, such as Aegis or Google Authenticator.',
  picture: 'QR code of the key',
  type: 'Or type this key into the app:',
  code: 'Code from the app',
  others: 'Your other browsers will be signed out.',
  submit: 'Turn on',
} as const;

export const RECOVERY = {
  heading: 'Save your recovery codes',
  text: 'The second factor is on. If you lose your phone, each of these codes signs you in once, together with your password. They are not shown again.',
} as const;

export const TURN_OFF = {
  open: 'Turn off the second factor…',
  heading: 'Turn off the second factor',
  text: 'Your password alone will sign you in. Your recovery codes will no longer work.',
  submit: 'Turn off',
} as const;
