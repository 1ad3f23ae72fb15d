namespace ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

/// <summary>A drawn layout of a server: its settings, and the shell commands that make what they name.</summary>
internal sealed class RandomLayout
{
    private static readonly string[] s_owners = ["root:root", "nobody:nogroup", "daemon:daemon", "root:daemon"];
    private static readonly string[] s_modes = ["755", "750", "700", "711", "2755", "775", "1777"];

    private readonly Random _random;
    private readonly List<string> _commands = [];
    private readonly List<(string Named, string Real)> _folders = [("@", "@")];

    public RandomLayout(int seed)
    {
        _random = new Random(seed);
        var included = Make(isFolder: true);
        _commands.Add($"echo 'ssl_key_file = {Make(isFolder: false).Named}' >{included.Real}/tls.conf");
        var data = Make(isFolder: true).Named;
        Settings = $"""
            data_dir: {data}
            config_dir: {data}
            include_dir: {included.Named}
            dir: {Make(isFolder: true).Named}
            logfile: {Make(isFolder: true).Named}/not-yet.log
            certfile: {Make(isFolder: false).Named}
            cafile: {Make(isFolder: false).Named}
            """;
    }

    public string Settings { get; }

    public string Script => string.Join('\n', _commands);

    // Each entry has a parent that is new or known. It may have moved elsewhere and left a link, also several times.
    private (string Named, string Real) Make(bool isFolder, int depth = 0)
    {
        var parent = Pick(_folders);
        if (depth < 3 && _random.Next(2) == 0)
        {
            _folders.Add(parent = Make(isFolder: true, depth + 1));
        }

        var moved = depth < 3 && _random.Next(3) == 0 ? Make(isFolder, depth + 1) : default;
        var name = $"n{_commands.Count}";
        var place = $"{parent.Real}/{name}";
        var owner = $"chown -h {Pick(s_owners)} {place}";
        var up = string.Concat(Enumerable.Repeat("../", parent.Real.Count(letter => letter == '/')));
        _commands.Add(moved.Named switch
        {
            { } target => $"ln -s {Pick([target, up + target[2..]])} {place}; {owner}",
            _ when isFolder => $"mkdir {place}; {owner}; chmod 0{Pick(s_modes).PadLeft(4, '0')} {place}",
            _ => $"echo {name} >{place}; {owner}; chmod {Pick(["600", "644"])} {place}",
        });
        return ($"{parent.Named}/{name}", moved.Real ?? place);
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];
}
