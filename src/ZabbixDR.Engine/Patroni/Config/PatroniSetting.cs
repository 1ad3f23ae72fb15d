namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>A setting of PostgreSQL in a section below Patroni's postgresql.</summary>
/// <param name="Section">The section, such as parameters.</param>
/// <param name="Value">Its value, which may contain a password.</param>
/// <param name="IsLocal">Whether it is in patroni.yml, and not in the dynamic configuration.</param>
internal sealed record PatroniSetting(string Section, string Name, string Value, bool IsLocal)
{
    public override string ToString() => $"postgresql.{Section}.{Name}";
}
