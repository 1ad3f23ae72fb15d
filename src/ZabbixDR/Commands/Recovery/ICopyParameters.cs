using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// The parameters of each cmdlet that makes a copy of the database. PowerShell binds only the properties of a class,
/// and some of these cmdlets inherit a recovery target. So there is one base class with a target, and one without.
/// </summary>
internal interface ICopyParameters
{
    string? Node { get; }

    string? Directory { get; }

    int Processes { get; }

    TimeSpan Timeout { get; }

    /// <summary>A request with these parameters.</summary>
    static T Apply<T>(ICopyParameters given, T request)
        where T : CopyRequest => request with
        {
            Node = given.Node,
            Directory = given.Directory,
            Processes = given.Processes,
            TimeLimit = given.Timeout,
        };
}
