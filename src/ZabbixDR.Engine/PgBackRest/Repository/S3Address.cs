namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>Where pgBackRest connects to an object store (src/storage/s3/helper.c).</summary>
/// <param name="UsesTls">False for an endpoint with http://, which pgBackRest accepts from 2.58 on.</param>
/// <param name="Host">The host, as in a URL.</param>
internal sealed partial record S3Address(bool UsesTls, string Host, int Port)
{
    public string Url => string.Create(CultureInfo.InvariantCulture, $"{(UsesTls ? "https" : "http")}://{this}/");

    public static S3Address Of(RepositorySettings repository) => Of(repository.Endpoint ?? "", repository.StoragePort);

    /// <summary>Reads an endpoint, which may have a scheme and a port. repo-storage-port overrides that port.</summary>
    public static S3Address Of(string endpoint, int? storagePort)
    {
        var parts = Parts().Match(endpoint).Groups;
        var usesTls = parts["scheme"].Value != "http";
        var usual = usesTls ? 443 : 80;
        var port = parts["port"].Success ? int.Parse(parts["port"].Value, CultureInfo.InvariantCulture) : usual;
        return new(usesTls, parts["host"].Value, storagePort ?? port);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    [GeneratedRegex(@"^((?<scheme>https?)://)?(?<host>\[[^\]]*\]|[^:/]*)(:(?<port>[0-9]{1,5}))?")]
    private static partial Regex Parts();
}
