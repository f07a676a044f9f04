/**
 * Shell text that defines `setsid COMMAND...`, which macOS lacks. Perl is there and in Debian's base system. The function
 * replaces its shell with the command, so call it only in the background.
 */
export const defineSetsid = `setsid() { exec perl -MPOSIX -e 'POSIX::setsid() > 0 or die $!; exec @ARGV' "$@"; }`;
