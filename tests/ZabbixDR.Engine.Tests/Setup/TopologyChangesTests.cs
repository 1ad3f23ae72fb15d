using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class TopologyChangesTests : IDisposable
{
    private const string Proposed =
        """
        version: 1
        name: zabbix
        access: { user: zabbixdr }
        nodes:
          db: { address: 10.1.0.11, roles: [postgres] }
        postgres: { version: 17, unit: postgresql@17-main.service }
        pgbackrest:
          stanza: zabbix
          repository:
            type: posix
            path: /var/lib/pgbackrest

        """;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly string _folder = Directory.CreateTempSubdirectory("topology changes ").FullName;

    private string Topology => $"{_folder}/zabbixdr.yaml";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("/mnt/my backup: #1/", RepositoryType.Posix, "/mnt/my backup: #1", null)]
    [InlineData("nas.example.org:/export/backup", RepositoryType.Nfs, "/backup/pgbackrest", "/export/backup")]
    public void A_given_repository_is_written_once(string given, RepositoryType type, string path, string? export)
    {
        var repository = GivenRepository.Parse(given, "external");
        repository.ApplyTo(Open(Proposed))!.Save();

        var again = repository.ApplyTo(TopologyChanges.Of(Topology))!;

        var read = again.Topology.PgBackRest!.Repository;
        Assert.Equal((type, path, export, "external"), (read.Type, read.Path, read.Export, read.Site));
        Assert.Empty(again.Lines);
    }

    [Fact]
    public void The_same_repository_keeps_the_keys_that_the_user_has_added()
    {
        var file = Open($"{Proposed}    bundle: true");

        var changes = GivenRepository.Parse("/var/lib/pgbackrest", "external").ApplyTo(file);

        Assert.Equal(["pgbackrest.repository.site: external"], changes!.Lines);
        Assert.True(changes.Topology.PgBackRest!.Repository.Bundle);
    }

    [Theory]
    [InlineData("backup")]
    [InlineData(@"C:\backup")]
    [InlineData("s3://bucket/path")]
    public void Other_text_is_no_repository(string given) =>
        Assert.Equal("RepositoryInvalid", Assert.Throws<DrException>(() => GivenRepository.Parse(given, null)).Id);

    [Fact]
    public void A_secret_in_place_of_its_reference_is_refused_and_not_shown()
    {
        var given = GivenRepository.Of(
            [("type", "s3"), ("endpoint", "e"), ("region", "r"), ("bucket", "b"), ("keySecret", "hunter2")], null);

        var refusal = Assert.Throws<DrException>(() => given.ApplyTo(Open(Proposed)));

        Assert.Equal("RepositoryInvalid", refusal.Id);
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void New_keys_are_private_and_an_existing_one_is_not_replaced()
    {
        Directory.CreateDirectory($"{_folder}/secrets");
        File.WriteAllText($"{_folder}/secrets/configuration.key", "mine");
        var file = Open(Proposed);

        TopologyDefaults.ForArchives(TopologyDefaults.ForEmpty(file, file.Topology.PgBackRest!.Repositories)).Save();

        var saved = TopologyChanges.Of(Topology);
        var passphrase = saved.Topology.PgBackRest!.CipherPass!.Name;
        Assert.Matches("^[0-9a-f]{64}$", File.ReadAllText(passphrase));
        Assert.Equal(Private, File.GetUnixFileMode(passphrase));
        Assert.Equal("mine", File.ReadAllText(saved.Topology.Configuration!.Key!.Name));
        Assert.Equal((4, true), (saved.Topology.PgBackRest.RetentionFull, saved.Topology.Configuration.InRepository));
        var again = TopologyDefaults.ForEmpty(saved, saved.Topology.PgBackRest.Repositories);
        Assert.Empty(TopologyDefaults.ForArchives(again).Lines);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("false", false)]
    public void A_topology_with_a_key_archives_the_hosts_files_unless_it_declines(string? chosen, bool expected)
    {
        var file = TopologyDefaults.ForArchives(Open(Proposed));

        (chosen is null ? file : file.With("configuration.hostFiles", chosen)).Save();

        Assert.Equal(expected, TopologyChanges.Of(Topology).Topology.Configuration!.HostFiles);
    }

    [Fact]
    public void A_topology_that_declines_encryption_gets_no_key()
    {
        var file = Open($"{Proposed}  allowUnencrypted: true\n"
            + "configuration: { directory: archives, allowUnencrypted: true }\n");

        var changes = TopologyDefaults.ForArchives(
            TopologyDefaults.ForEmpty(file, file.Topology.PgBackRest!.Repositories));

        Assert.Equal(["pgbackrest.retention: { full: 4 }"], changes.Lines);
    }

    [Fact]
    public void A_linked_file_keeps_its_link_and_its_mode()
    {
        File.WriteAllText($"{_folder}/real.yaml", Proposed);
        File.SetUnixFileMode($"{_folder}/real.yaml", Private);
        File.CreateSymbolicLink(Topology, "real.yaml");

        TopologyDefaults.ForArchives(TopologyChanges.Of(Topology)).Save();

        Assert.Equal("real.yaml", new FileInfo(Topology).LinkTarget);
        Assert.Equal(Private, File.GetUnixFileMode($"{_folder}/real.yaml"));
        Assert.NotNull(TopologyChanges.Of(Topology).Topology.Configuration?.Key);
    }

    [Fact]
    public void An_edit_during_the_prompt_is_not_overwritten()
    {
        var changes = TopologyDefaults.ForArchives(Open(Proposed));
        File.AppendAllText(Topology, "# mine\n");

        Assert.Equal("TopologyEditedMeanwhile", Assert.Throws<DrException>(changes.Save).Id);
        Assert.Equal($"{Proposed}# mine\n", File.ReadAllText(Topology));
    }

    private TopologyChanges Open(string text)
    {
        File.WriteAllText(Topology, text);
        return TopologyChanges.Of(Topology);
    }
}
