namespace ZabbixDR.Lab;

/// <summary>
/// An object store for pgBackRest's other kind of repository: MinIO, behind a certificate of the lab's authority. It
/// has an address of its own on the router, and runs only once somebody asks for it.
/// </summary>
internal sealed class ObjectStore(TwoSiteLab lab)
{
    private const string Retention =
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
        + "<Mode>COMPLIANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);

    private readonly Cgroup _cgroup = Cgroup.ForLab(lab.Plan.Name).Child(".s3");

    public bool IsRunning => _cgroup.IsPopulated;

    private string Folder => Path.Combine(lab.Folder, "s3");

    /// <summary>Starts it, or finds it running; what it held before it was stopped, it holds again.</summary>
    public async Task StartAsync(Phases phases, CancellationToken cancellation)
    {
        if (IsRunning)
        {
            _cgroup.Freeze(false);
            return;
        }

        await Prerequisites.EnsureS3Async(phases, cancellation);
        await _cgroup.KillAsync(cancellation);
        using (var authority = CertificateAuthority.Open(lab.Paths.CertificateAuthority))
            LabSecrets.WritePair(Folder, "public", authority.IssueServer(LabS3.Host, LabS3.Address));
        File.Move(Path.Combine(Folder, "public.key"), Path.Combine(Folder, "private.key"), overwrite: true);
        await lab.Network.Inside("ip", "address", "replace", $"{LabS3.Address}/32", "dev", "lo")
            .RunCheckedAsync(cancellation);
        var server = lab.Network.Inside(
            Prerequisites.S3Server, "server", "--address", $"{LabS3.Address}:{LabS3.Port}", "--certs-dir", Folder,
            Path.Combine(Folder, "objects")) with
        {
            Variables = new Dictionary<string, string>
            {
                ["HOME"] = Folder,
                ["MINIO_ROOT_USER"] = LabS3.Key,
                ["MINIO_ROOT_PASSWORD"] = LabS3.KeySecret,
                ["MINIO_UPDATE"] = "off",
                ["MINIO_CALLHOME_ENABLE"] = "off",
                ["MINIO_BROWSER"] = "off",
            },
        };
        await _cgroup.SpawnAsync(server, Path.Combine(lab.Folder, "s3.log"), cancellation);
        await Wait.UntilAsync("the object store to make its buckets", StartLimit, MakeBucketsAsync, cancellation);
    }

    /// <summary>Ends it; what it holds stays until the lab is reset.</summary>
    public Task StopAsync(CancellationToken cancellation) => _cgroup.KillAsync(cancellation);

    /// <summary>Stops it in mid-flight: connections open, and nothing is said on them.</summary>
    public void Hang() => _cgroup.Freeze(true);

    private async Task<string?> MakeBucketsAsync(CancellationToken cancellation) =>
        await PutAsync(LabS3.Bucket, [], cancellation)
        ?? await PutAsync(LabS3.LockedBucket, ["-H", "x-amz-bucket-object-lock-enabled: true"], cancellation)
        ?? await PutAsync($"{LabS3.LockedBucket}?object-lock=", ["--data-binary", Retention], cancellation);

    /// <returns>What went wrong; null if nothing did.</returns>
    private async Task<string?> PutAsync(string path, string[] more, CancellationToken cancellation)
    {
        var answer = await lab.Network.Inside(
        [
            "curl", "-sS", "--noproxy", "*", "--max-time", "10", "-X", "PUT",
            "--cacert", Path.Combine(lab.Paths.CertificateAuthority, "ca.crt"),
            "--aws-sigv4", $"aws:amz:{LabS3.Region}:s3", "--user", $"{LabS3.Key}:{LabS3.KeySecret}",
            "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", .. more, $"https://{LabS3.Address}:{LabS3.Port}/{path}",
        ]).RunAsync(cancellation);
        var said = answer.Output + answer.Error;
        return said.Length == 0 || said.Contains("BucketAlreadyOwnedByYou", StringComparison.Ordinal) ? null : said;
    }
}
