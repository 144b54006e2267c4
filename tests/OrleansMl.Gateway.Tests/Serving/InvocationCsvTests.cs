using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Serving.Invocations;

namespace OrleansMl.Gateway.Tests.Serving;

public sealed class InvocationCsvTests
{
    [Fact]
    public void Cells_keep_their_spaces_quotes_and_line_breaks_and_empty_ones_are_missing()
    {
        var body = "\uFEFFa,b\r\n x ,\"1\n\n\"\"2\"\"\"\r\n\r\n,\r\n\"\",3"u8;

        var split = ToSplit(body, notes: []);

        Assert.Equal("""["a","b"]""", split["columns"]!.ToJsonString());
        Assert.Equal(
            [" x ", "1\n\n\"2\"", null, null, null, "3"],
            split["data"]!.AsArray().SelectMany(row => row!.AsArray()).Select(cell => (string?)cell)
        );
    }

    [Fact]
    public void Blank_lines_of_a_single_column_are_skipped_with_a_note()
    {
        List<string> notes = [];

        var split = ToSplit("a\n1\n\n\"\"\n"u8, notes);

        Assert.Equal("""[["1"],[null]]""", split["data"]!.ToJsonString());
        Assert.StartsWith("skipped 1 blank line", Assert.Single(notes));
    }

    [Fact]
    public void Invalid_bytes_unclosed_quotes_and_an_empty_body_are_rejected()
    {
        Assert.Throws<InvalidInputException>(() => ToSplit([.. "a\nK"u8, 0xF6], []));
        Assert.Throws<InvalidInputException>(() => ToSplit("a\n\"1"u8, []));
        Assert.Throws<InvalidInputException>(() => ToSplit([], []));
    }

    private static JsonNode ToSplit(ReadOnlySpan<byte> body, List<string> notes)
    {
        using var split = InvocationCsv.ToSplit(body, maxRows: 10, notes);
        return JsonNode.Parse(split.RootElement.GetRawText())!;
    }
}
