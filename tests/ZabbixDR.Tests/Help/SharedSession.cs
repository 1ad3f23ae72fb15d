using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>One session for all tests of a class. Each new session parses the whole help file again.</summary>
public sealed class SharedSession : IDisposable
{
    public ModuleSession Session { get; } = ModuleSession.Open();

    public void Dispose() => Session.Dispose();
}
