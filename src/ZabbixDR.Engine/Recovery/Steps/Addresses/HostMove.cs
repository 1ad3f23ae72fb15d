using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>What new addresses mean for the files of one host.</summary>
internal sealed record HostMove(AddressChange Change)
{
    public static HostMove None { get; } = new(AddressChange.None);

    /// <summary>Whether the host is reached by an IP address, and not by a name that stays.</summary>
    public bool IsAdvertised { get; init; }

    /// <summary>The settings that change, each with its lines as a plan shows them.</summary>
    public IReadOnlyList<(string Path, IReadOnlyList<string> Lines)> Edits { get; init; } = [];

    /// <summary>The lines to append to the host's own /etc/hosts, with the new addresses.</summary>
    public IReadOnlyList<string> MissingNames { get; init; } = [];

    /// <summary>The lines that change in the pg_hba.conf of the data directory, as the archive knows it.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>The host's files that fit the new addresses already. The archive must not overwrite them.</summary>
    public IReadOnlyList<string> InPlace { get; init; } = [];

    /// <summary>The operator's new certificates and keys that still lack the attributes of the old ones.</summary>
    public IReadOnlyList<SuppliedFile> Supplied { get; init; } = [];

    /// <summary>The files that name an old address and stay as they are.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    /// <summary>The certificates with which a service could not be reached, each with its key.</summary>
    public IReadOnlyList<string> UnfitCertificates { get; init; } = [];

    /// <summary>The rules of pg_hba that leave a new address out.</summary>
    public IReadOnlyList<(string File, string Rule, string Address)> Unadmitted { get; init; } = [];

    /// <summary>The same with the edits and the findings in further settings.</summary>
    public HostMove With(IReadOnlyList<(string Path, string Text)> files) => this with
    {
        Edits =
        [
            .. Edits,
            .. from file in files
               let lines = Change.Describe(file.Path, file.Text).ToList()
               where lines.Count > 0
               select (file.Path, (IReadOnlyList<string>)lines),
        ],
        Others =
        [
            .. Others,
            .. from file in files
               from network in Change.OtherNetworks(file.Text).Distinct()
               select $"{file.Path} (the network {network})",
        ],
        Unadmitted =
        [
            .. Unadmitted,
            .. from file in Change.Admits ? [] : files
               from one in Change.Unadmitted(file.Text)
               select (file.Path, one.Rule.Text, one.Move.New),
        ],
    };
}

/// <summary>A certificate or key that the operator has put on a new host.</summary>
/// <param name="Path">Its path, without links.</param>
/// <param name="Sha256">
/// Its hash. Root gives the file to another account, so it must be the one that was checked.
/// </param>
/// <param name="Owner">The owner of the old file.</param>
/// <param name="Group">The group of the old file.</param>
/// <param name="Mode">The mode of the old file.</param>
internal sealed record SuppliedFile(string Path, string Sha256, string Owner, string Group, string Mode);
