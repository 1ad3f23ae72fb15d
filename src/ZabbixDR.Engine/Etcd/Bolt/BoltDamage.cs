namespace ZabbixDR.Engine.Etcd.Bolt;

/// <summary>Reports damage in a database file, with its position.</summary>
internal static class BoltDamage
{
    /// <summary>
    /// Throws unless a condition holds. It is checked for every element, so the message is made only for the exception.
    /// </summary>
    /// <exception cref="InvalidDataException">The condition does not hold.</exception>
    public static void Unless(bool sound, long offset, string what)
    {
        if (!sound)
        {
            throw At(offset, what);
        }
    }

    /// <inheritdoc cref="Unless(bool, long, string)"/>
    public static void Unless(bool sound, long offset, string what, long value)
    {
        if (!sound)
        {
            throw At(offset, string.Format(CultureInfo.InvariantCulture, what, value));
        }
    }

    public static InvalidDataException At(long offset, string what) =>
        new($"at byte {offset.ToString(CultureInfo.InvariantCulture)} {what}");
}
