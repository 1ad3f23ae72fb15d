using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Backups.Buckets;

/// <summary>The bucket of a repository, for what pgBackRest does not tell or do: versions and locks.</summary>
internal sealed class Bucket : IDisposable
{
    private const string Rights = "The key's policy must allow s3:GetBucketVersioning, s3:GetObjectRetention and "
        + "s3:GetBucketObjectLockConfiguration; for -RepositoryTime, s3:ListBucketVersions and s3:GetObjectVersion.";

    private readonly BucketRoute _route;
    private readonly AmazonS3Client _client;
    private readonly string _node;
    private readonly string _name;

    private Bucket(BucketRoute route, AWSCredentials keys, string node, RepositorySettings repository)
    {
        (_route, _node, _name) = (route, node, repository.Bucket!);
        _client = new AmazonS3Client(keys, new AmazonS3Config
        {
            ServiceURL = new Uri(S3Address.Of(repository).Url).ToString(),
            AuthenticationRegion = repository.Region,
            ForcePathStyle = repository.UriStyle == "path",
            HttpClientFactory = route,
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            UseFIPSEndpoint = false,
            UseDualstackEndpoint = false,
            MaxErrorRetry = 2,
            Timeout = TimeSpan.FromMinutes(5),
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        });
    }

    /// <summary>Prepares requests with the topology's keys, by way of a node.</summary>
    /// <exception cref="DrException">
    /// <c>BucketKeyMissing</c>, those of <see cref="BucketRoute"/> and of reading secrets.
    /// </exception>
    public static async Task<Bucket> OpenAsync(
        DeploymentSession deployment, INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var keys = new BasicAWSCredentials(Read(repository.Key), Read(repository.KeySecret));
        var user = deployment.Topology.Postgres?.MonitorUser is null
            ? deployment.PgBackRest.UserOn(node.Definition)
            : null;
        var route = await BucketRoute.OpenAsync(node, user, repository, cancellation).ConfigureAwait(false);
        return new Bucket(route, keys, node.Name, repository);

        string Read(SecretReference? reference) => deployment.Secrets
            .Read(reference ?? throw BucketKeyMissing(repository), $"a key of {repository.Bucket}", cancellation)
            .Reveal();
    }

    /// <summary>Whether the bucket keeps what is deleted or overwritten.</summary>
    public Task<bool> HasVersioningAsync(CancellationToken cancellation) => AskAsync(async () =>
    {
        var answer = await _client.GetBucketVersioningAsync(_name, cancellation).ConfigureAwait(false);
        return answer.VersioningConfig?.Status == VersionStatus.Enabled;
    });

    /// <summary>The lock that each new version gets; null if it gets none.</summary>
    public Task<DefaultRetention?> ReadLockAsync(CancellationToken cancellation) => AskAsync(async () =>
    {
        try
        {
            var answer = await _client.GetObjectLockConfigurationAsync(new() { BucketName = _name }, cancellation)
                .ConfigureAwait(false);
            return answer.ObjectLockConfiguration?.Rule?.DefaultRetention;
        }
        catch (AmazonS3Exception none)
            when (none.ErrorCode is "ObjectLockConfigurationNotFoundError" or "NotImplemented")
        {
            return null;
        }
    });

    /// <summary>The lock of an object's newest version; null if it has none.</summary>
    public Task<ObjectLockRetention?> ReadRetentionAsync(string key, CancellationToken cancellation) =>
        AskAsync<ObjectLockRetention?>(async () =>
        {
            try
            {
                var request = new GetObjectRetentionRequest { BucketName = _name, Key = key };
                return (await _client.GetObjectRetentionAsync(request, cancellation).ConfigureAwait(false)).Retention;
            }
            catch (AmazonS3Exception none) when (none.ErrorCode is "NoSuchObjectLockConfiguration")
            {
                return null;
            }
        });

    /// <summary>Lists all versions and delete markers below a prefix.</summary>
    public Task<List<ObjectVersion>> ListAsync(string prefix, CancellationToken cancellation) => AskAsync(async () =>
    {
        var versions = new List<ObjectVersion>();
        var pages = _client.Paginators.ListVersions(new() { BucketName = _name, Prefix = prefix });
        await foreach (var one in pages.Versions.WithCancellation(cancellation).ConfigureAwait(false))
        {
            var time = new DateTimeOffset(one.LastModified!.Value.ToUniversalTime());
            versions.Add(new(one.Key, one.VersionId, time, one.IsDeleteMarker is true ? null : one.ETag ?? ""));
        }

        return versions;
    });

    /// <summary>Removes a delete marker, which has no data, and which no lock protects.</summary>
    public Task RemoveMarkerAsync(ObjectVersion marker, CancellationToken cancellation) => marker.IsMarker
        ? AskAsync(() => _client.DeleteObjectAsync(_name, marker.Key, marker.Id, cancellation))
        : throw new ArgumentException("A version with data is never removed.", nameof(marker));

    /// <summary>Makes a copy of a version the newest one.</summary>
    public Task CopyAsync(ObjectVersion version, CancellationToken cancellation) =>
        AskAsync(() => _client.CopyObjectAsync(_name, version.Key, version.Id, _name, version.Key, cancellation));

    public void Dispose()
    {
        _client.Dispose();
        _route.Dispose();
    }

    private async Task<T> AskAsync<T>(Func<Task<T>> request)
    {
        try
        {
            return await request().ConfigureAwait(false);
        }
        catch (AmazonServiceException refusal) when (refusal.ErrorCode is not null)
        {
            throw BucketRefused(refusal);
        }
        catch (Exception error) when (error is HttpRequestException or AmazonServiceException or AmazonClientException
            or IOException or TimeoutException)
        {
            throw BucketUnreachable(error);
        }
    }

    /// <error>The topology has no key with which the module can open the bucket.</error>
    private static DrException BucketKeyMissing(RepositorySettings repository) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Opening the bucket {repository.Bucket}",
        $"the topology has no key for it, and keyType {repository.KeyType} works for pgBackRest only",
        "Add key and keySecret to the repository in the topology file.");

    /// <error>The object store refused a request to the bucket.</error>
    private DrException BucketRefused(AmazonServiceException refusal) => DrException.Of(
        refusal.ErrorCode == "AccessDenied" ? DrErrorKind.Permission : DrErrorKind.Remote,
        _node,
        $"Querying the bucket {_name}",
        $"{refusal.ErrorCode}: {refusal.Message}",
        refusal.ErrorCode == "AccessDenied" ? Rights : "Debug-DrDeployment S3 finds the cause.");

    /// <error>The object store could not be reached.</error>
    private DrException BucketUnreachable(Exception error) => DrException.Of(
        DrErrorKind.Unreachable,
        _node,
        $"Querying the bucket {_name}",
        error.GetBaseException() is DrException known ? known.Finding : error.GetBaseException().Message,
        "Debug-DrDeployment S3 finds the cause.");
}
