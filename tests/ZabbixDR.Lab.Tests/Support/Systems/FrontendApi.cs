using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>What users of Zabbix's frontend do, by its API.</summary>
internal sealed class FrontendApi(TwoSiteLab lab)
{
    private const string Host = "zbx-siteA";
    private const string Units = "haproxy nginx $(basename /usr/lib/systemd/system/php*-fpm.service)";

    // A user needs a password that is hard to guess.
    public const string Password = "Rack-7-of-Vienna";

    // Zabbix 6.0 takes the token only in the body.
    private const string Script =
        """
        ask() {
            curl -sk --fail -H 'Content-Type: application/json-rpc' "https://$address/api_jsonrpc.php" \
                -d "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":$2$auth}"
        }
        address=$1 auth=
        until answer=$(ask user.login "$2") && token=$(echo "$answer" | grep -o '"result":"[^"]*'); do
            sleep 0.5
        done
        token=${token##*\"}
        auth=",\"auth\":\"$token\""
        ask "$3" "$4"
        """;

    public Task StartAsync() => lab.ExecCheckedAsync(Host, "sh", "-c", $"systemctl start {Units}");

    public Task StopAsync() => lab.ExecCheckedAsync(Host, "sh", "-c", $"systemctl stop {Units}");

    /// <summary>Calls a method, and returns its result.</summary>
    public async Task<JsonElement> AskAsync(string method, string parameters, string? user = null)
    {
        var login = JsonSerializer.Serialize(
            new { username = user ?? "Admin", password = user is null ? "zabbix" : Password });
        var address = lab.Plan.Host(Host).Address;
        var said = await lab.ExecCheckedAsync(Host, "sh", "-c", Script, "sh", address, login, method, parameters);
        using var answer = JsonDocument.Parse(said.Output);
        return answer.RootElement.TryGetProperty("result", out var result)
            ? result.Clone()
            : throw new InvalidOperationException($"{method} {parameters}: {said.Output}");
    }

    /// <summary>Makes an object, and returns its id.</summary>
    public async Task<string> CreateAsync(string kind, string parameters)
    {
        var made = await AskAsync($"{kind}.create", parameters);
        return made.EnumerateObject().Single().Value[0].GetString()!;
    }

    /// <summary>Deletes an object.</summary>
    public Task DeleteAsync(string kind, string id) => AskAsync($"{kind}.delete", $"""["{id}"]""");
}
