using FsCheck.Xunit;

namespace ZabbixDR.Engine.Tests;

/// <summary>A property that needs many samples. A run with the extended suite takes ten times as many.</summary>
public sealed class LongPropertyAttribute : PropertyAttribute
{
    public LongPropertyAttribute() => MaxTest = Repeats.Of(regular: 200, extended: 2000);
}
