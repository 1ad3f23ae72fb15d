using System.Collections;
using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Converts the parameters that describe a new repository.</summary>
internal static class RepositoryArgument
{
    /// <returns>Null if none is given.</returns>
    public static GivenRepository? Read(object? repository, string? site) => Unwrap(repository) switch
    {
        null => site is null ? null : throw RepositorySiteAlone(),
        IDictionary table =>
            GivenRepository.Of(table.Keys.Cast<object>().Select(key => ($"{key}", Unwrap(table[key]))), site),
        var text => GivenRepository.Parse($"{text}", site),
    };

    private static object? Unwrap(object? value) => value is PSObject wrapped ? wrapped.BaseObject : value;

    /// <error>Initialize-DrDeployment was given -RepositorySite without -Repository.</error>
    private static DrException RepositorySiteAlone() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading -RepositorySite",
        "it describes -Repository, which is not given",
        "Give both, or set the repository's site in the topology file.");
}
