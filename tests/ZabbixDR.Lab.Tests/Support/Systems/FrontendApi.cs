using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>What users of Zabbix's frontend do, by its API.</summary>
internal sealed class FrontendApi(TwoSiteLab lab)
{
    private const string Host = "zbx-siteA";
    private const string Units = "haproxy nginx $(basename /usr/lib/systemd/system/php*-fpm.service)";

    // A user needs a password that is hard to guess.
    public const string Password = "Rack-7-of-Vienna";

    // Zabbix 6.0 takes the token only in the body, and 7.2 only in a header. The parameters may be longer than an
    // argument can be.
    private const string Script =
        """
        ask() {
            curl -sk --fail -H 'Content-Type: application/json-rpc' "https://$address/api_jsonrpc.php" \
                --data-binary @- "$@"
        }
        address=$1 calls=$(cat)
        login=$(printf '{"jsonrpc":"2.0","id":1,"method":"user.login","params":%s}' "$2")
        until answer=$(printf %s "$login" | ask) && token=$(echo "$answer" | grep -o '"result":"[^"]*'); do
            sleep 0.5
        done
        token=${token##*\"}
        if grep -qs "'ZABBIX_API_VERSION',.*'6" /usr/share/zabbix/include/defines.inc.php; then
            printf %s "$calls" | sed "s/\"auth\":null/\"auth\":\"$token\"/g" | ask
        else
            printf %s "$calls" | sed 's/,"auth":null//g' | ask -H "Authorization: Bearer $token"
        fi
        """;

    // The button "Delete" in the list of templates unlinks and deletes in one transaction. The API has no such method.
    private const string DeleteTemplateScript =
        """
        set -e
        site=https://$1 cookies=$(mktemp)
        trap 'rm "$cookies"' EXIT
        get() { curl -sk --fail -b "$cookies" -c "$cookies" "$@"; }
        get -d 'name=Admin&password=zabbix&enter=Sign+in' "$site/index.php" >/dev/null
        if [ "$3" = True ]; then
            token=$(get "$site/templates.php" | sed -n 's/.*name="csrf-token" content="\([0-9a-f]*\)".*/\1/p')
            get -d "action=template.massdelete&templates[$2]=$2&sid=$token" "$site/templates.php"
        else
            token=$(get "$site/zabbix.php?action=template.list" |
                sed -n 's/.*setArgument(CSRF_TOKEN_NAME, "\([0-9a-f]*\)").*/\1/p' | head -n 1)
            get -H 'Content-Type: application/json' -d "{\"templateids\":[\"$2\"]}" \
                "$site/zabbix.php?action=template.delete&_csrf_token=$token"
        fi
        """;

    private static readonly object[] s_linuxServers = [new { groupid = "2" }];

    public async Task StartAsync()
    {
        await lab.ExecCheckedAsync(Host, "sh", "-c", $"systemctl start {Units}");
        await lab.Edge.WaitForBalancerAsync(Host, default);
    }

    public Task StopAsync() => lab.ExecCheckedAsync(Host, "sh", "-c", $"systemctl stop {Units}");

    /// <summary>Calls a method, and returns its result.</summary>
    public async Task<JsonElement> AskAsync(string method, string parameters, string? user = null) =>
        (await AskAsync([(method, parameters)], user))[0];

    /// <summary>Calls methods in one request, since the login takes longer than most of them.</summary>
    /// <returns>Their results, in the order of the calls.</returns>
    public async Task<JsonElement[]> AskAsync(
        IReadOnlyList<(string Method, string Parameters)> calls, string? user = null)
    {
        var login = JsonSerializer.Serialize(
            new { username = user ?? "Admin", password = user is null ? "zabbix" : Password });
        var batch = calls.Select((call, id) =>
            $$"""{"jsonrpc":"2.0","id":{{id}},"method":"{{call.Method}}","params":{{call.Parameters}},"auth":null}""");
        var said = await lab.ExecCheckedAsync(
            Host,
            ["sh", "-c", Script, "sh", lab.Plan.Host(Host).Address, login],
            TimeSpan.FromMinutes(3),
            $"[{string.Join(',', batch)}]");
        using var answer = JsonDocument.Parse(said.Output);
        if (answer.RootElement.ValueKind != JsonValueKind.Array) throw new InvalidOperationException(said.Output);
        var answers = answer.RootElement.EnumerateArray().ToDictionary(one => one.GetProperty("id").GetInt32());
        return
        [
            .. calls.Select((call, id) => answers[id].TryGetProperty("result", out var result)
                ? result.Clone()
                : throw new InvalidOperationException($"{call.Method} {call.Parameters}: {answers[id]}")),
        ];
    }

    /// <summary>Whether it is Zabbix 6.0, whose API differs for proxies and template groups.</summary>
    public async Task<bool> IsZabbix6Async() =>
        await lab.QueryAsync(
            await lab.LeaderAsync(),
            "zabbix",
            $"SELECT mandatory < 6020000 FROM {lab.Plan.Generation.ZabbixSchema}.dbversion") == "t";

    /// <summary>Makes an object, and returns its id.</summary>
    public async Task<string> CreateAsync(string kind, string parameters) =>
        (await CreateAsync(kind, [parameters])).Single();

    /// <summary>Makes objects in one transaction, and returns their ids.</summary>
    public async Task<string[]> CreateAsync(string kind, IEnumerable<string> parameters)
    {
        var made = await AskAsync($"{kind}.create", $"[{string.Join(',', parameters)}]");
        return [.. made.EnumerateObject().Single().Value.EnumerateArray().Select(id => id.ToString())];
    }

    /// <summary>Makes hosts in the group "Linux servers", and returns their ids.</summary>
    public Task<string[]> CreateHostsAsync(params IEnumerable<string> names) => CreateAsync(
        "host", names.Select(name => JsonSerializer.Serialize(new { host = name, groups = s_linuxServers })));

    /// <summary>Makes an item of the type "Zabbix trapper", and returns its id.</summary>
    public Task<string> CreateTrapperItemAsync(string hostId, string key, int valueType = 3) => CreateAsync(
        "item",
        JsonSerializer.Serialize(new { hostid = hostId, name = key, key_ = key, type = 2, value_type = valueType }));

    /// <summary>Deletes a template as the frontend's "Delete" does: its hosts keep their items.</summary>
    public async Task DeleteTemplateWithoutClearAsync(string id)
    {
        var said = await lab.ExecCheckedAsync(
            Host, "sh", "-c", DeleteTemplateScript, "sh", lab.Plan.Host(Host).Address, id, $"{await IsZabbix6Async()}");
        if (!said.Output.Contains("Template deleted", StringComparison.Ordinal))
        {
            throw new InvalidOperationException(said.Output);
        }
    }

    /// <summary>Deletes objects in one transaction.</summary>
    public Task DeleteAsync(string kind, params string[] ids) =>
        AskAsync($"{kind}.delete", JsonSerializer.Serialize(ids));
}
