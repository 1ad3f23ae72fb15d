namespace ZabbixDR.Engine.Recovery.Steps.Passwords;

/// <summary>Which roles of a recovered database need the password of their services.</summary>
internal sealed class PasswordChoice
{
    private readonly List<ServiceLogin> _changes = [];
    private readonly List<string> _warnings = [];
    private readonly List<string> _obstacles = [];

    /// <param name="logins">The logins of all services.</param>
    /// <param name="hashes">The roles that can log in, each with its hash or null.</param>
    public PasswordChoice(IEnumerable<ServiceLogin> logins, IReadOnlyDictionary<string, string?> hashes)
    {
        foreach (var role in logins.GroupBy(login => login.Role, StringComparer.Ordinal))
        {
            if (hashes.TryGetValue(role.Key, out var hash))
            {
                Choose(role.Key, hash, [.. role.Where(login => login.Password is not null)]);
            }
            else
            {
                var findings = role.Any(login => login.IsRequired) ? _obstacles : _warnings;
                findings.Add($"the role {role.Key} of {Sources(role)} is missing, or is not allowed to log in");
            }
        }
    }

    public IReadOnlyList<ServiceLogin> Changes => _changes;

    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>What a person must correct before the data goes into service.</summary>
    public IReadOnlyList<string> Obstacles => _obstacles;

    /// <summary>
    /// Leaves each change to a person. The superuser usually logs in on the socket without its password, so that one
    /// stops nothing.
    /// </summary>
    public void KeepAll(string superuser)
    {
        foreach (var login in _changes)
        {
            var findings = login.IsRequired && login.Role != superuser ? _obstacles : _warnings;
            findings.Add($"the role {login.Role} has a different password than the one used by {login.Source}");
        }

        _changes.Clear();
    }

    /// <summary>The SQL for the changes. It is a secret.</summary>
    public string Statements() =>
        $"{RolePasswords.Unlogged} SET password_encryption = 'scram-sha-256';\n" + string.Concat(_changes.Select(
            one => $"ALTER ROLE {SqlText.Identifier(one.Role)} PASSWORD {SqlText.Literal(one.Password!.Reveal())};\n"));

    private void Choose(string role, string? hash, List<ServiceLogin> logins)
    {
        var refused = logins.FindAll(login => hash is null || !login.WorksWith(hash));
        if (refused.Count == 0)
        {
            return;
        }

        // With peer, certificates or LDAP, a role needs no password, and the configuration may have a placeholder.
        // Setting that would open a login that was closed.
        if (hash is null)
        {
            _warnings.Add($"the role {role} has no password, and is not given the one used by {Sources(logins)}");
        }
        else if (logins.Find(SuitsAll) is { } common)
        {
            _changes.Add(common);
        }
        else if (refused.Count < logins.Count)
        {
            _warnings.Add($"the role {role} keeps its password, which differs from the one used by {Sources(refused)}");
        }
        else
        {
            _obstacles.Add($"{Sources(logins)} have different passwords for the role {role}, and none of them works");
        }

        // A pooler with a SCRAM hash needs the very same one in PostgreSQL. That suits the plain password too.
        bool SuitsAll(ServiceLogin one) => logins.TrueForAll(other => other.WorksWith(one.Password!.Reveal()));
    }

    private static string Sources(IEnumerable<ServiceLogin> logins) =>
        string.Join(", ", logins.Select(login => login.Source).Distinct());
}
