namespace ZabbixDR.Engine.Tests;

public sealed class NameListTests
{
    [Fact]
    public void Warnings_that_differ_only_in_the_node_become_one() => Assert.Equal(
        ["Verify on db1, db10 would fail", "db1: no stanza"],
        NameList.Merge(
        [
            ("db1", "Verify on db1 would fail"), ("db1", "db1: no stanza"), ("db10", "Verify on db10 would fail"),
        ]));

    [Fact]
    public void A_path_with_the_name_of_its_node_keeps_the_warnings_apart() => Assert.Equal(
        ["db1: no /etc/db1.crt", "db2: no /etc/db2.crt"],
        NameList.Merge([("db1", "db1: no /etc/db1.crt"), ("db2", "db2: no /etc/db2.crt")]));

    [Fact]
    public void A_warning_that_names_no_node_is_given_once_and_unchanged() => Assert.Equal(
        ["Patroni is frozen"],
        NameList.Merge([("db1", "Patroni is frozen"), ("db2", "Patroni is frozen"), (null, "Patroni is frozen")]));
}
