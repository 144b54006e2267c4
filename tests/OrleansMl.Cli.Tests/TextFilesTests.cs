using System.Text;

namespace OrleansMl.Cli.Tests;

public sealed class TextFilesTests
{
    private const string Yaml = "name: Übersicht der Stücke – 5 €\n";

    public static TheoryData<string> Encodings =>
        [
            "utf-8",
            "utf-8 with a mark",
            "utf-16",
            "utf-16 without a mark",
            "utf-16BE",
            "windows-1252",
        ];

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Text_is_decoded_correctly_in_every_editor_encoding(string name)
    {
        var encoding =
            name == "windows-1252"
                ? CodePagesEncodingProvider.Instance.GetEncoding(1252)!
                : Encoding.GetEncoding(name.Split(' ')[0]);
        byte[] bytes =
        [
            .. name is "utf-8" || name.EndsWith("without a mark", StringComparison.Ordinal)
                ? []
                : encoding.GetPreamble(),
            .. encoding.GetBytes(Yaml),
        ];

        Assert.Equal(Yaml, TextFiles.Decode(bytes, out var guessed));
        Assert.Equal(name == "windows-1252", guessed);
    }

    [Theory]
    [InlineData(8.34, "8.3 s")]
    [InlineData(59.97, "1:00")]
    [InlineData(97.2, "1:37")]
    [InlineData(7509, "2:05:09")]
    [InlineData(93909, "1 d 2:05:09")]
    public void A_duration_is_formatted_for_humans(double seconds, string text) =>
        Assert.Equal(text, TextFormat.Seconds(seconds));
}
