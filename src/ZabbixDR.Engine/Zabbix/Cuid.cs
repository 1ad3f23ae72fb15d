using System.Security.Cryptography;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// The id of an entry of Zabbix's audit log: "c", and in base 36 the time in milliseconds, a counter and random digits.
/// A hypertable places the entry by that time.
/// </summary>
internal static class Cuid
{
    private const string Digits = "0123456789abcdefghijklmnopqrstuvwxyz";

    public static string New(DateTimeOffset time, int counter) =>
        $"c{InBase36(time.ToUnixTimeMilliseconds(), 8)}{InBase36(counter, 4)}"
        + RandomNumberGenerator.GetString(Digits, 12);

    private static string InBase36(long number, int length) =>
        length == 0 ? "" : InBase36(number / 36, length - 1) + Digits[(int)(number % 36)];
}
