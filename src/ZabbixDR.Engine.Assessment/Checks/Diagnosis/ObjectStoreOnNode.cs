using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>The options in pgbackrest.conf of a node for a repository in an object store.</summary>
internal sealed record ObjectStoreOnNode
{
    // For the connection, and again for the answer.
    private const int AnswerSeconds = 10;
    private const string UsualStyle = "host";

    private readonly IReadOnlyDictionary<string, string?> _options;

    private ObjectStoreOnNode(IReadOnlyDictionary<string, string?> options) => _options = options;

    public string? Endpoint => _options["s3-endpoint"];

    public string? Bucket => _options["s3-bucket"];

    public string? Region => _options["s3-region"];

    /// <summary>Where the node connects to. repo-storage-host overrides the endpoint.</summary>
    public S3Address Address => S3Address.Of(StorageHost ?? Endpoint ?? "", Port);

    public string? StorageHost { get; private init; }

    private int? Port =>
        int.TryParse(_options["storage-port"], CultureInfo.InvariantCulture, out var port) ? port : null;

    public bool IsPathStyle => (_options["s3-uri-style"] ?? UsualStyle) == "path";

    /// <summary>Reads the options. Those of the stanza override the global ones.</summary>
    public static ObjectStoreOnNode Of(PgBackRestOnNode configuration, string stanza, RepositorySettings repository)
    {
        string? Option(string name) => configuration.Text.InEffect(stanza, null, $"repo{repository.Number}-{name}");
        var names = Expected(repository).Keys;
        return new ObjectStoreOnNode(names.ToDictionary(name => name, Option, StringComparer.Ordinal))
        {
            StorageHost = Option("storage-host"),
        };
    }

    /// <summary>The differences from the topology file.</summary>
    public IReadOnlyList<string> Differences(RepositorySettings repository) =>
    [
        .. from option in Expected(repository)
           let own = _options[option.Key] ?? Usual(option.Key)
           where own != (option.Value ?? Usual(option.Key))
           let name = $"repo{repository.Number}-{option.Key}"
           select $"{name} is {own ?? "not set"}, but {option.Value ?? "not set"} in the topology file",
    ];

    /// <summary>The command that connects to the store and prints the headers of its answer.</summary>
    public ObservingCommand Ask() => new(
        "curl",
        [
            "--silent",
            "--show-error",
            "--output",
            "/dev/null",
            "--dump-header",
            "-",
            "--connect-timeout",
            AnswerSeconds.ToString(CultureInfo.InvariantCulture),
            "--max-time",
            (2 * AnswerSeconds).ToString(CultureInfo.InvariantCulture),
            .. _options["storage-ca-file"] is { } authority ? ["--cacert", authority] : Array.Empty<string>(),
            .. _options["storage-verify-tls"] == "n" ? ["--insecure"] : Array.Empty<string>(),
            Address.Url,
        ]);

    private static Dictionary<string, string?> Expected(RepositorySettings repository) => new(StringComparer.Ordinal)
    {
        ["s3-endpoint"] = repository.Endpoint,
        ["s3-bucket"] = repository.Bucket,
        ["s3-region"] = repository.Region,
        ["s3-uri-style"] = repository.UriStyle,
        ["storage-port"] = repository.StoragePort?.ToString(CultureInfo.InvariantCulture),
        ["storage-ca-file"] = repository.CaFile,
        ["storage-verify-tls"] = repository.VerifyTls is { } verify ? verify ? "y" : "n" : null,
    };

    private string? Usual(string option) => option switch
    {
        "storage-port" => S3Address.Of(Endpoint ?? "", null).Port.ToString(CultureInfo.InvariantCulture),
        "s3-uri-style" => UsualStyle,
        "storage-verify-tls" => "y",
        _ => null,
    };
}
