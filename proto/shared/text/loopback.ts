const octet = String.raw`(?:25[0-5]|2[0-4]\d|[01]?\d?\d)`;
const loopbackIpv4 = new RegExp(String.raw`^127(?:\.${octet}){3}$`);
const loopbackNames = ['localhost', '::1', '[::1]'];

/** Whether a host name or an IP address reaches only this machine. IPv6 may be in brackets. */
export function isLoopbackHost(host: string): boolean {
  return loopbackNames.includes(host) || loopbackIpv4.test(host);
}
