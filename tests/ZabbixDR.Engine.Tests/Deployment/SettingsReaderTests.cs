using System.Collections.Concurrent;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Observation.Drift;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Deployment;

public sealed class SettingsReaderTests
{
    private readonly Host _host = new();

    [Fact]
    public Task A_command_reads_each_file_once() => SettingsCache.DuringAsync(async () =>
    {
        await Task.WhenAll(ReadAllAsync(), ReadAllAsync());
        await ReadAllAsync();

        Assert.Equal(_host.Commands.Distinct(), _host.Commands);
        Assert.All(
            ["/etc/os-release", SampleFiles.Patroni, SampleFiles.Zabbix, SampleFiles.PgBackRest],
            path => Assert.Single(_host.Commands, command => command.Path == path));

        Task ReadAllAsync() => Task.WhenAll(
            Settings().PathsAsync(), Settings().PatroniAsync(), Settings().PgBackRestAsync(), HaNameAsync());
    });

    [Fact]
    public Task The_masked_configuration_is_never_the_one_with_secrets() => SettingsCache.DuringAsync(async () =>
    {
        var whole = await Settings().PgBackRestWithSecretsAsync();
        var masked = await Settings().PgBackRestAsync();

        Assert.Contains("hidden", whole.Whole, StringComparison.Ordinal);
        Assert.Equal("(secret)", masked.Text.Find("global", "repo1-cipher-pass"));
    });

    [Fact]
    public Task An_archive_is_never_mistaken_for_the_host() => SettingsCache.DuringAsync(async () =>
    {
        var archived = new SettingsReader(SimulatedTopology.Of, _host, default, new SampleFiles());

        Assert.Equal("first", await HaNameAsync());
        Assert.Equal("", (await archived.ZabbixFileAsync())!.HaName);
        Assert.Equal("first", await HaNameAsync());
    });

    [Fact]
    public Task After_the_consent_to_a_change_each_read_is_fresh() => SettingsCache.DuringAsync(async () =>
    {
        await HaNameAsync();

        ChangePermit.AfterConsent("a test");

        Assert.Equal(("second", "third"), (await RenameAsync("second"), await RenameAsync("third")));
    });

    [Fact]
    public Task A_wait_polls_the_node() => SettingsCache.DuringAsync(async () =>
    {
        var names = new Queue<string>(["second", "third"]);
        await HaNameAsync();

        var seen = await Poll.UpTo(TimeSpan.Zero)
            .UntilAsync(() => RenameAsync(names.Dequeue()), name => name != "second", default);

        Assert.Equal("third", seen);
    });

    [Fact]
    public async Task No_other_command_gets_what_one_has_read()
    {
        await SettingsCache.DuringAsync(async () =>
        {
            await HaNameAsync();
            await SettingsCache.DuringAsync(async () => Assert.Equal("nested", await RenameAsync("nested")));
            Assert.Equal("after it", await RenameAsync("after it"));
        });

        await SettingsCache.DuringAsync(async () => Assert.Equal("next", await RenameAsync("next")));
    }

    [Fact]
    public Task A_node_that_has_failed_is_asked_again() => SettingsCache.DuringAsync(async () =>
    {
        _host.Answer = () => new UnseenNode(_host.Definition).RunAsync(new ObservingCommand("true"), default);
        await Assert.ThrowsAsync<DrException>(HaNameAsync);

        _host.Answer = () => Task.CompletedTask;

        Assert.Equal("first", await HaNameAsync());
    });

    [Fact]
    public Task A_reader_that_gives_up_does_not_fail_the_others() => SettingsCache.DuringAsync(async () =>
    {
        using var impatient = new CancellationTokenSource();
        _host.Answer = () => new TaskCompletionSource().Task.WaitAsync(impatient.Token);
        var (first, second) = (Settings(impatient.Token).ZabbixFileAsync(), HaNameAsync());
        _host.Answer = () => Task.CompletedTask;

        await impatient.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal("first", await second);
    });

    private SettingsReader Settings(CancellationToken cancellation = default) =>
        new(SimulatedTopology.Of, _host, cancellation);

    private async Task<string> HaNameAsync() => (await Settings().ZabbixFileAsync())!.HaName;

    private Task<string> RenameAsync(string name)
    {
        _host.HaName = name;
        return HaNameAsync();
    }

    private sealed class Host() : WrappedNode(new UnseenNode(SimulatedTopology.Of.Nodes[3])), INode
    {
        public ConcurrentQueue<(string Program, string Path)> Commands { get; } = [];

        public string HaName { get; set; } = "first";

        public Func<Task> Answer { get; set; } = async () => await Task.Yield();

        async Task<CommandResult> INode.RunAsync(ObservingCommand command, CancellationToken cancellation)
        {
            Commands.Enqueue((command.Program, command.Arguments[^1]));
            await Answer();
            var passphrase = command.Program == "sed" ? "(secret)" : "hidden";
            var files = new TextNode(
                Definition,
                ("/etc/os-release", "ID=debian\n"),
                (SampleFiles.Patroni, "scope: sample\n"),
                (SampleFiles.Zabbix, $"HANodeName={HaName}\n"),
                (SampleFiles.PgBackRest, $"[global]\nrepo1-cipher-pass={passphrase}\n"));
            return await files.RunAsync(command, cancellation);
        }

        protected override Task<CommandResult> ChangeAsync(
            ChangingCommand command, Func<ChangingCommand, Task<CommandResult>> run) => run(command);
    }
}
