using Xunit.v3;

namespace ZabbixDR.Engine.Tests;

/// <summary>A test that reads or writes files as root on this machine. Its trait puts it into test --lab.</summary>
public sealed class RootFactAttribute : FactAttribute, ITraitAttribute
{
    public RootFactAttribute()
    {
        if (Environment.UserName != "root")
        {
            Skip = "only root can run it";
        }
    }

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Category", "Root")];
}
