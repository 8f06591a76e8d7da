import { describe, expect, it } from 'vitest';
import { sections } from '../../../manual.js';
import { ManualSearch, type Section } from './search';

/** Maps each query to the page that answers it, optionally with the start of a heading's anchor. */
const QUERIES = {
  'how do I put it behind nginx': 'reverse-proxy',
  'forgot admin password': 'users#reset',
  "what's the default username and password": 'users#create-the-first-admin',
  'disk filling up with history': 'retention',
  'how long is data kept': 'retention',
  'install the agent on another server': 'add-hosts',
  'delete an old server': 'add-hosts#remove',
  'which ports do I need to open in the firewall': 'install#open-firewall',
  'how much ram does the hub need': 'install#system-requirements',
  'get pinged on slack when something breaks': 'notifications',
  'gmail smtp settings': 'notifications#send-email',
  'send to signal or whatsapp': 'apprise',
  'who watches the monitor if the hub itself dies': 'notifications#get-notified',
  'wrong time zone in alerts': 'notifications#set-the-time-zone',
  "I'm rebooting the db tonight and don't want to be paged": 'silences',
  'change the cpu alert to 95%': 'alerts#change',
  'laptop keeps triggering offline alerts': 'alerts#hosts-that',
  "server shows as down but it's running": 'troubleshooting#a-host-is-offline',
  "can't reach the web interface from another computer": 'troubleshooting#the-dashboard-is',
  'docker containers not showing up': 'troubleshooting#a-disk-container',
  'emails are not being delivered': 'troubleshooting#no-notification',
  'turn on debug logging': 'troubleshooting#where',
  'which docker container is hogging memory': 'containers#see-which',
  'is my hard drive dying': 'hardware#detect',
  'warn me before my ssl cert expires': 'checks#get-an-alert',
  'ping my router': 'checks#add',
  'switch from uptime kuma': 'check-import',
  'public page for customers': 'status-page',
  "tell me if my nightly backup didn't run": 'scheduled-jobs',
  'move the hub to a new machine': 'backup#move',
  'how to update to the latest version': 'upgrade',
  'azure ad login': 'sso',
  'lost my phone with the authenticator': 'sso#enable-two-factor',
  'give a colleague read-only access': 'users#add-users',
  'does it work on windows': 'systems',
  'why was the server slow at 3am': 'dashboard#find-out',
  'graph a value from my own script': 'custom-metrics',
  'I keep getting the same alert over and over': 'alerts#reduce',
  'how heavy is the agent': 'install#system-requirements',
  'port 8888 already taken': 'install#change',
  'notifcations not arriving': 'troubleshooting#no-notification',
  RESOURCES_HISTORY_MAX_SIZE: 'retention#limit',
};

describe('in the manual', () => {
  const search = new ManualSearch(sections());

  it.each(Object.entries(QUERIES))('one of the first two results answers: %s', (query, at) => {
    const found = search.find(query).map(({ section }) => `${section.page}#${section.anchor}`);
    expect(found.slice(0, 2)).toContainEqual(expect.stringMatching(`^${at}`));
  });
});

describe('a search', () => {
  function find(query: string, ...parts: Partial<Section>[]) {
    const empty = { page: 'a', title: '', anchor: '', heading: '', keywords: '', text: '' };
    const all = parts.map((part) => ({ ...empty, isGenerated: false, ...part }));
    return new ManualSearch(all).find(query);
  }

  it('ranks a guide above the reference, and that above a generated page', () => {
    const pages = [
      { page: 'reference/b', isGenerated: true },
      { page: 'reference/c' },
      { page: 'd' },
    ];
    const found = find('relay', ...pages.map((page) => ({ ...page, text: 'The relay.' })));
    expect(found.map(({ section }) => section.page)).toEqual(['d', 'reference/c', 'reference/b']);
  });

  it.each(['Certificates', 'certif', 'certifacate', 'cert', 'how is the certificate'])(
    'finds "certificate" by "%s"',
    (query) => {
      expect(find(query, { text: 'A certificate.' }, { text: 'How it is.' })).toHaveLength(1);
    },
  );

  it.each(['', 'how do I', '*(["', 'zebra'])('finds nothing by "%s"', (query) => {
    expect(find(query, { text: 'How do I add a host?' })).toEqual([]);
  });

  it('shows the part of a long text with the most words of the query', () => {
    const filler = 'word '.repeat(100);
    const [result] = find('relay port', { text: `relay ${filler}the relay's port ${filler}` });
    expect(result?.snippet.filter((_, i) => i % 2 === 1)).toEqual(["relay's", 'port']);
    expect(result?.snippet.join('')).toMatch(/^… word .* word …$/);
  });
});
