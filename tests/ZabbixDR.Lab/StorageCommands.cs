using System.CommandLine;

namespace ZabbixDR.Lab;

/// <summary>The commands for the lab's storage servers.</summary>
internal static class StorageCommands
{
    public static Command S3(Option<string> name)
    {
        var stop = new Option<bool>("--stop") { Description = "Ends it; what it holds stays until the lab is reset." };
        var hang = new Option<bool>("--hang") { Description = "Lets it accept connections, and answer none." };
        var command = new Command(
            "s3", "Starts an S3 server on the lab's network, over TLS, and says how a repository is kept in it.")
        {
            stop, hang,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var store = TwoSiteLab.Open(parsed.GetValue(name)!).ObjectStore;
            if (parsed.GetValue(stop))
            {
                await store.StopAsync(cancellation);
                return;
            }

            await store.StartAsync(Phases.OnConsole(), cancellation);
            if (parsed.GetValue(hang)) store.Hang();
            Console.WriteLine(
                $"https://{LabS3.Host}:{LabS3.Port}, buckets {LabS3.Bucket} and {LabS3.LockedBucket} by path, region "
                    + $"{LabS3.Region}, key {LabS3.Key}, secret {LabS3.KeySecret}, CA {LabS3.CaFile} on each host");
        });
        return command;
    }

    public static Command Tls(Option<string> name)
    {
        var command = new Command("tls", "Moves the repository to the Zabbix host of site A, behind pgBackRest's TLS.");
        command.SetAction(async (parsed, cancellation) =>
        {
            var topology = await new TlsRepository(TwoSiteLab.Open(parsed.GetValue(name)!)).StartAsync(cancellation);
            Console.WriteLine($"Topology with this repository host: {topology}");
        });
        return command;
    }

    public static Command Nfs(Option<string> name)
    {
        var selinux = new Option<bool>("--selinux") { Description = "The guests boot with SELinux enforcing." };
        var hang = new Option<bool>("--hang") { Description = "Drops the server's packets until its next start." };
        var command = new Command(
            "nfs", "Starts an NFS server for the repository, and boots the PostgreSQL hosts as guests that mount it.")
        {
            selinux, hang,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var server = TwoSiteLab.Open(parsed.GetValue(name)!).FileServer;
            if (parsed.GetValue(hang))
            {
                await server.HangAsync(cancellation);
                return;
            }

            var topology = await server.ServeGuestsAsync(parsed.GetValue(selinux), Phases.OnConsole(), cancellation);
            Console.WriteLine($"Topology with this server: {topology}");
        });
        return command;
    }
}
