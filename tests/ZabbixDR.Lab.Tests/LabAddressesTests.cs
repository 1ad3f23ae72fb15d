namespace ZabbixDR.Lab.Tests;

public sealed class LabAddressesTests
{
    private static readonly LabPlan s_usual = new("lab", Generation.Colocated, "B");

    [Fact]
    public void A_move_within_the_subnet_replaces_only_the_whole_address_of_that_host() => Assert.Equal(
        "10.77.2.61:5432 10.77.2.210 10.77.2.22 10.77.2.200",
        new AddressChange(s_usual, s_usual.At(new(77, ["pgnode01"])))
            .ApplyTo("10.77.2.21:5432 10.77.2.210 10.77.2.22 10.77.2.200"));

    [Fact]
    public void A_move_to_another_network_takes_the_virtual_address_along_and_leaves_the_storage() => Assert.Equal(
        "10.78.1.23 10.78.2.200 10.77.9.1",
        new AddressChange(s_usual, s_usual.At(new(78, []))).ApplyTo("10.77.1.23 10.77.2.200 10.77.9.1"));

    [Fact]
    public void A_move_beyond_the_end_of_the_subnet_is_refused() =>
        Assert.Throws<LabException>(() => s_usual.At(new(77, [.. Enumerable.Repeat("pgnode01", 6)])));
}
