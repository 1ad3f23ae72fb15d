using System.Runtime.InteropServices;

namespace ZabbixDR.Lab.Tests;

public sealed class MachineCheckTests
{
    private const long DefaultCapabilitiesOfDocker = 0xa80425fb;

    private static readonly MachineCheck s_fit =
        new(IsLinux: true, Architecture.X64, new("debian", "12"), HasApt: true, IsRoot: true, Capabilities: -1);

    [Fact]
    public void One_error_names_all_that_is_missing_and_what_works_instead() => Assert.Matches(
        "(?s)Arm64.*fedora 42.*sudo.*-t:Package.*-- test +the quick tests",
        Refusal(new(IsLinux: true, Architecture.Arm64, new("fedora", "42"), HasApt: false, IsRoot: false, 0)));

    [Fact]
    public void Root_in_an_ordinary_container_is_refused() =>
        Assert.Matches("CAP_SYS_ADMIN", Refusal(s_fit with { Capabilities = DefaultCapabilitiesOfDocker }));

    [Fact]
    public void Without_Linux_only_the_package_is_offered() =>
        Assert.Matches(@"need Linux.*\n.*\n.*-t:Package.*$", Refusal(s_fit with { IsLinux = false }));

    [Theory]
    [InlineData("VERSION_ID=\"11\" ID=debian", false)]
    [InlineData("VERSION_ID=\"12\" ID=debian", true)]
    [InlineData("ID=debian", true)]
    [InlineData("VERSION_ID=\"22.04\" ID=ubuntu ID_LIKE=debian", false)]
    [InlineData("VERSION_ID=\"24.04\" ID=ubuntu ID_LIKE=debian", true)]
    public void An_old_distribution_is_refused(string osRelease, bool isAccepted) => Assert.Equal(
        isAccepted, Refusal(s_fit with { Distribution = Distribution.Parse(osRelease.Split(' ')) }) is null);

    [Theory]
    [InlineData("Debian Backports http://other.example/\nDebian http://own.example/\n", "http://own.example/")]
    [InlineData("Ubuntu http://other.example/\n", "http://default.example/debian")]
    [InlineData("Debian mirror+file:/etc/apt/mirrors/debian.list/\n", "http://default.example/debian")]
    [InlineData("Debian file:/srv/debian/\nDebian https://own.example/\n", "https://own.example/")]
    public void Without_a_Debian_mirror_in_apt_that_of_debootstrap_is_used(string indexTargets, string mirror) =>
        Assert.Equal(mirror, DebianArchive.Choose(indexTargets, ["DEF_MIRROR=\"http://default.example/debian\""]));

    [Theory]
    [InlineData("overlay", false)]
    [InlineData("9p", false)]
    [InlineData("ext4", true)]
    public void A_file_system_that_cannot_hold_an_overlay_is_refused(string type, bool isAccepted) =>
        Assert.Equal(isAccepted, Record.Exception(() => s_fit.RequireOverlaySupport(type)) is null);

    [Fact]
    public void The_path_of_su_gets_the_system_folders() =>
        Assert.Equal("/usr/bin:/bin:/usr/sbin:/sbin", Prerequisites.WithSystemFolders("/usr/bin:/bin"));

    private static string? Refusal(MachineCheck machine) => Record.Exception(machine.RequireLabSupport)?.Message;
}
