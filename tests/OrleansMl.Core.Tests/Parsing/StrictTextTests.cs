using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Core.Tests.Parsing;

public sealed class StrictTextTests
{
    private const string Text = "name: Übersicht\nprice: 5 €\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16be")]
    [InlineData("utf-32")]
    [InlineData("utf-32be")]
    public void A_byte_order_mark_names_the_encoding_whatever_the_option_says(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] bytes = [.. encoding.Preamble, .. encoding.GetBytes(Text)];

        Assert.Equal(Text, StrictText.Decode(bytes, "a.yaml"));
        Assert.Equal(Text, StrictText.Decode(bytes, "a.yaml", "windows-1252"));
    }

    [Theory]
    [InlineData("windows-1252")]
    [InlineData("utf-16")]
    [InlineData("utf-16be")]
    public void Other_text_without_a_mark_needs_the_option(string name)
    {
        var bytes = StrictText.Find(name).GetBytes(Text);

        var error = Assert.Throws<InvalidInputException>(() =>
            StrictText.Decode(bytes, "a.json", option: null)
        );

        Assert.Equal(ErrorCauses.InvalidEncoding, error.Cause);
        Assert.Equal(Text, StrictText.Decode(bytes, "a.json", name));
    }

    [Theory]
    [InlineData("EFBBBF610AE962", "in utf-8, got the invalid byte 0xE9 near byte 5 (line 2)")]
    [InlineData("61006200", "in utf-8, got a zero byte near byte 1 (line 1)")]
    [InlineData("FFFE610000DC", "in utf-16, got the invalid byte")]
    [InlineData("FFFE610062", "in utf-16, got the invalid byte")]
    public void Invalid_bytes_are_never_replaced(string hex, string expected)
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            StrictText.Decode(Convert.FromHexString(hex), "a.yaml")
        );

        Assert.Contains(expected, error.Message);
        Assert.EndsWith("Save it as UTF-8.", error.Message);
        Assert.Null(error.Cause);
    }

    [Theory]
    [InlineData("klingon")]
    [InlineData("utf-7")]
    [InlineData("")]
    public void An_unknown_encoding_is_invalid_input(string name) =>
        Assert.Throws<InvalidInputException>(() => StrictText.Find(name));
}
