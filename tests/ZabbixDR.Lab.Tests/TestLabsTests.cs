namespace ZabbixDR.Lab.Tests;

public sealed class TestLabsTests
{
    private static readonly TestOptions s_all = new("test", null, false, false, TestSize.Extended, null);

    [Fact]
    public void Only_the_whole_extended_suite_adds_a_colocated_lab()
    {
        TestOptions[] others =
        [
            s_all with { Size = TestSize.Regular }, s_all with { UnitOnly = true }, s_all with { Filter = "Name~A" },
            s_all with { Generation = Generation.Reference },
        ];

        Assert.Equal("test3", s_all.ColocatedLab);
        Assert.All(others, options => Assert.Null(options.ColocatedLab));
    }

    [Theory]
    [InlineData("colocated", "colocated", true)]
    [InlineData("colocated", null, false)]
    [InlineData("trixie", "colocated", false)]
    [InlineData("trixie", null, true)]
    public void A_colocated_lab_takes_its_own_tests_and_no_others(string lab, string? trait, bool expected) =>
        Assert.Equal(expected, TestRun.Takes(Generation.Find(lab), trait));
}
