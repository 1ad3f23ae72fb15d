using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Tests.Yaml;

public sealed class YamlEditTests
{
    [Theory]
    [InlineData("a:\n  x: 1 # one\n\n# next\nb: 2\n", "a.y", "a:\n  x: 1 # one\n  y: V\n\n# next\nb: 2\n")]
    [InlineData("a:\r\n    x: 1\r\nb: 2", "a.y", "a:\r\n    x: 1\r\n    y: V\r\nb: 2")]
    [InlineData("---\na: 1", "b", "---\na: 1\nb: V")]
    [InlineData("a:\n  x:\n  - 1\n  - [2]\nb: 2\n", "a.y", "a:\n  x:\n  - 1\n  - [2]\n  y: V\nb: 2\n")]
    [InlineData("a:\n  x: |\n    text\n\nb: 2\n", "a.y", "a:\n  x: |\n    text\n  y: V\n\nb: 2\n")]
    [InlineData("a:\n  x:\nb: 2\n", "a.y", "a:\n  x:\n  y: V\nb: 2\n")]
    [InlineData("a: { x: 1 } # one\n", "a.y", "a: { y: V, x: 1 } # one\n")]
    [InlineData("a: {}\n", "a.y", "a: { y: V }\n")]
    [InlineData("# ü 😀\na: &n {x: 1}\n", "a.y", "# ü 😀\na: &n { y: V,x: 1}\n")]
    public void A_new_key_is_added_in_the_style_of_its_section(string text, string key, string expected) =>
        Assert.Equal(expected, YamlEdit.Set(text, key.Split('.'), "V"));

    [Theory]
    [InlineData("a: 'x # y' # one\nb: 2\n", "a", "a: V # one\nb: 2\n")]
    [InlineData("a:\nb: 2\n", "a", "a: V\nb: 2\n")]
    [InlineData("a: { x: { y: 1 }, z: 2 }\n", "a.x", "a: { x: V, z: 2 }\n")]
    [InlineData(
        "a:\n  x: # one\n    # two\n    y: 1 # three\n    z: 2\n  # next\n  b: 2\n",
        "a.x",
        "a:\n  x: V\n  # one\n  # two\n  # three\n  # next\n  b: 2\n")]
    public void A_value_is_replaced_and_its_comments_stay(string text, string key, string expected) =>
        Assert.Equal(expected, YamlEdit.Set(text, key.Split('.'), "V"));

    [Theory]
    [InlineData("b: &n { x: 1 }\na: *n\n")]
    [InlineData("a:\nb: 1\n")]
    public void A_section_that_is_no_mapping_is_not_edited(string text) =>
        Assert.Null(YamlEdit.Set(text, ["a", "y"], "V"));
}
