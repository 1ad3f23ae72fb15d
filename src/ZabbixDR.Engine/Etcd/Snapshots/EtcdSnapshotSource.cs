using Grpc.Core;
using ZabbixDR.Engine.Etcd.Bolt;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>A member that a snapshot is taken from.</summary>
public sealed class EtcdSnapshotSource
{
    private const string Receiving = "Receiving the snapshot";
    private readonly EtcdTarget _target;

    internal EtcdSnapshotSource(EtcdTarget target, IReadOnlyList<string> notes)
    {
        _target = target;
        Notes = notes;
    }

    /// <summary>Notes on the cluster that affect the snapshot's value.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>The member's name.</summary>
    public string Name => _target.Name;

    /// <summary>
    /// Saves a snapshot. The file gets its final name, with mode 0600, only when it is complete, verified and synced to
    /// disk. After a failure or a cancellation, no file is left.
    /// </summary>
    /// <param name="folder">An existing directory on this machine.</param>
    /// <param name="progress">Receives the progress, by size.</param>
    /// <exception cref="DrException">
    /// <c>SnapshotDiskFull</c>, <c>SnapshotStreamBroken</c>, <c>SnapshotChecksumWrong</c>, <c>SnapshotUnsound</c>,
    /// <c>SnapshotUnwritable</c>, <c>EtcdPasswordWrong</c>, and those of a connection to the member.
    /// </exception>
    public async Task<EtcdSnapshot> SaveAsync(
        string folder, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var started = Clock.Now;
        using var connection = await EtcdConnection.ToAsync(_target, cancellation).ConfigureAwait(false);
        var status = await connection.StatusAsync(cancellation).ConfigureAwait(false);
        await connection.LogInAsync(cancellation).ConfigureAwait(false);

        try
        {
            RequireSpace(folder, status.DbSize + SnapshotHash.ChecksumSize);
            using var file = DurableFile.Create(folder, SnapshotName.Stem(started, Name), SnapshotName.Extension);
            var (length, digest) = await ReceiveAsync(connection, file, progress, cancellation).ConfigureAwait(false);
            var revision = Verify(file, length, digest);
            await Task.Run(file.Commit, CancellationToken.None).ConfigureAwait(false);
            return new EtcdSnapshot
            {
                Path = file.Path,
                Member = Name,
                Endpoint = connection.Target.Endpoint,
                MemberId = status.Header.MemberId.ToString("x", CultureInfo.InvariantCulture),
                ClusterId = status.Header.ClusterId.ToString("x", CultureInfo.InvariantCulture),
                Revision = revision,
                RaftTerm = status.RaftTerm,
                Size = length,
                Sha256 = digest.WholeFile,
                CreatedAt = started,
                Duration = clock.Elapsed,
                EtcdVersion = status.Version,
            };
        }
        catch (IOException error) when (SnapshotErrors.IsDiskFull(error))
        {
            var needed = status.DbSize + SnapshotHash.ChecksumSize;
            throw SnapshotErrors.SnapshotDiskFull(_target, folder, needed, LocalDisk.FreeSpace(folder));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SnapshotErrors.SnapshotUnwritable(_target, folder, error);
        }
    }

    private void RequireSpace(string folder, long needed)
    {
        if (LocalDisk.FreeSpace(folder) is var free && free < needed)
        {
            throw SnapshotErrors.SnapshotDiskFull(_target, folder, needed, free);
        }
    }

    private async Task<(long Length, SnapshotDigest Digest)> ReceiveAsync(
        EtcdConnection connection,
        DurableFile file,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var gauge = new SnapshotProgress(progress);
        var pipe = new SnapshotPipe(file.Handle);
        await using (pipe.ConfigureAwait(false))
        {
            try
            {
                using var call = connection.Snapshot(cancellation);
                while (await call.ResponseStream.MoveNext(cancellation).ConfigureAwait(false))
                {
                    var message = call.ResponseStream.Current;
                    await pipe.AppendAsync(message.Blob).ConfigureAwait(false);
                    gauge.Advance(message.Blob.Length, message.RemainingBytes);
                }
            }
            catch (RpcException) when (cancellation.IsCancellationRequested)
            {
                throw new OperationCanceledException(cancellation);
            }
            catch (RpcException error) when (gauge.Received > 0)
            {
                var failure = connection.Failure(Receiving, error);
                throw SnapshotErrors.SnapshotStreamBroken(_target, gauge.Received, gauge.Total, failure);
            }
            catch (RpcException error)
            {
                throw connection.Failure(Receiving, error);
            }

            return await pipe.FinishAsync().ConfigureAwait(false);
        }
    }

    private long Verify(DurableFile file, long length, SnapshotDigest digest)
    {
        if (!digest.IsSound)
        {
            throw SnapshotErrors.SnapshotChecksumWrong(_target, length, digest);
        }

        try
        {
            using var database = BoltFile.Open(file.Handle, length - SnapshotHash.ChecksumSize);
            return database.Revision();
        }
        catch (InvalidDataException error)
        {
            throw SnapshotErrors.SnapshotUnsound(_target, error.Message);
        }
    }
}
