namespace ZabbixDR.Engine;

/// <summary>Something that was read, or the reason why it is not known. The default was never asked for.</summary>
/// <param name="Value">The value; null if it is not known.</param>
/// <param name="Unknown">Why it could not be read.</param>
internal readonly record struct Fact<T>(T? Value, DrException? Unknown = null)
    where T : class
{
    public static implicit operator Fact<T>((T? Value, DrException? Failure) read) => new(read.Value, read.Failure);
}
