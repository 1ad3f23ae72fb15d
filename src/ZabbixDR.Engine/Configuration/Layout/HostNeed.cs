using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Layout;

/// <summary>Something that the services use and no backup has, so that a new host must have it.</summary>
/// <param name="Kind">One of the kinds that missing-programs.sh checks.</param>
/// <param name="Name">Its name or path.</param>
/// <param name="IsRequired">Whether a rebuild is refused without it. Otherwise it warns.</param>
/// <param name="Detail">What helps to provide it, such as its package.</param>
internal sealed record HostNeed(string Kind, string Name, bool IsRequired, string? Detail = null)
{
    public const string User = "user";
    public const string Group = "group";
    public const string Member = "member";
    public const string Mount = "mount";
    public const string Program = "program";
    public const string File = "file";
    public const string Library = "library";

    /// <summary>The detail of a file that is excluded, or too large.</summary>
    public const string NotArchived = "in no archive";

    /// <summary>All that an archive of any format knows of a node's needs.</summary>
    public static IReadOnlyList<HostNeed> Of(ManifestNode? node)
    {
        var references = node?.References;
        var named = new PathPatterns((references?.Paths ?? []).Select(one => one.Path));
        var asked = new PathPatterns(node?.Asked ?? []);
        var needs = Merge([
            .. (node?.Entries ?? [])
                .SelectMany(one => OwnersOf(one, asked.Include(one.Path) && !named.Include(one.Path))),
            .. node?.Layout?.Needs ?? [],
            .. (references?.Programs ?? []).Select(path => new HostNeed(Program, path, IsRequired: false)),
            .. (references?.Libraries ?? []).Select(name => new HostNeed(Library, name, IsRequired: true)),
        ]);

        // Without its further groups, an account cannot read the logs and secrets that it read before.
        var memberships =
            from fields in (node?.Facts?.Groups ?? []).Select(line => line.Split(':'))
            where fields is [var name, _, _, _] && SafeName.Is(name)
            from user in fields[3].Split(',')
            where SafeName.Is(user) && needs.Any(need => (need.Kind, need.Name) == (User, user))
            select new HostNeed(Member, $"{user} of group {fields[0]}", false, $"usermod -aG {fields[0]} {user}");
        return [.. needs, .. memberships];
    }

    public static IEnumerable<HostNeed> OwnersOf(ManifestEntry entry, bool isRequired) =>
        Account(User, entry.Owner, isRequired, entry.Uid).Concat(Account(Group, entry.Group, isRequired, entry.Gid));

    /// <summary>An account, unless it is root, has no name, or is one of systemd's dynamic users.</summary>
    public static IEnumerable<HostNeed> Account(string kind, string name, bool isRequired, int number) =>
        name == "root" || name.All(char.IsAsciiDigit) || number is >= 61184 and <= 65519
            ? []
            : [new(kind, name, isRequired, number.ToString(CultureInfo.InvariantCulture))];

    /// <summary>Each need once. It is required if any of its uses is.</summary>
    public static IReadOnlyList<HostNeed> Merge(IEnumerable<HostNeed> needs) =>
    [
        .. needs.GroupBy(need => (need.Kind, need.Name))
            .Select(same => same.First() with { IsRequired = same.Any(need => need.IsRequired) }),
    ];

    public bool Owns(ManifestEntry entry) =>
        (Kind, Name) == (User, entry.Owner) || (Kind, Name) == (Group, entry.Group);

    public override string ToString() => SafeText.Of(Detail is null ? $"{Kind} {Name}" : $"{Kind} {Name} ({Detail})");
}
