namespace ZabbixDR.Tests.Architecture;

/// <summary>The lock of a stopped run admits only the cmdlets that its error carries as data.</summary>
public sealed class AdviceTests
{
    private static readonly string[] s_repairs = [.. Staged.Engine.ConstantsOf("RepairCmdlets").Cast<string>()];

    [Fact]
    public void Every_repair_is_an_exported_cmdlet()
    {
        Assert.NotEmpty(s_repairs);
        Assert.Empty(s_repairs.Except(Staged.Exported.Select(cmdlet => cmdlet.Name)));
    }

    // The compiler copies a constant to where it is used, so the data is a literal with nothing but the name.
    [Fact]
    public void An_error_whose_text_names_a_repair_carries_it()
    {
        var errors = Staged.Engine.Methods.Where(method => method.ReturnType.Name == "DrException");
        var mentions = (
            from method in errors
            let texts = method.Body.Instructions.Select(one => one.Operand).OfType<string>().ToList()
            from repair in s_repairs
            where texts.Exists(text => text != repair && text.Contains(repair, StringComparison.Ordinal))
            select (Error: method.Name, Repair: repair, IsCarried: texts.Contains(repair))).ToList();

        Assert.Contains(("RepositoryNotMounted", "Mount-PgBackRestRepository", true), mentions);
        Assert.All(mentions, mention => Assert.True(
            mention.IsCarried, $"{mention.Error} names {mention.Repair}: add .Advising with its RepairCmdlets entry."));
    }
}
