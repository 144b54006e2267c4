namespace OrleansMl.Data.Tests.Datasets;

public sealed class TabSeparatedQuotesTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData(0, "\"Hey\" she said")]
    [InlineData(1, "\"never closed")]
    [InlineData(150, "\"Hey\" she said|\"all of it\"")]
    // Read like CSV, these are one valid value, and two rows vanish.
    [InlineData(150, "\"opened here|between|closed here\"")]
    public async Task Unescaped_quotes_are_part_of_the_messages(int first, string quoted)
    {
        _import.Options.InferenceRows = 20;
        var messages = Enumerable.Range(0, 200).Select(n => $"See you at {n}, ok").ToList();
        messages.InsertRange(first, quoted.Split('|'));
        var lines = messages.Select((text, n) => $"{(n % 3 == 0 ? "spam" : "ham")}\t{text}\n");

        var result = await _import.RunAsync(_import.File("messages", string.Concat(lines)));

        Assert.Equal(messages, _import.Rows(result).Select(row => row[1]));
        Assert.Contains(
            $"quotes were kept as part of the values, because line {first + 1} has an unescaped one",
            result.Reading
        );
    }

    [Fact]
    public async Task A_file_that_escapes_its_quotes_is_still_read_like_csv()
    {
        var result = await _import.RunAsync(
            _import.File("t.tsv", "n\ttext\n1\t\"two\nlines\"\n2\t\"a\tb\"\n3\t\"\"\"c\"\"\"\n")
        );

        Assert.Equal(["two\nlines", "a\tb", "\"c\""], _import.Rows(result).Select(row => row[1]));
    }

    [Fact]
    public async Task A_stray_quote_in_a_fully_quoted_file_is_rejected() =>
        Assert.Contains(
            "line 3: a quoted field does not end correctly",
            await _import.RefusalAsync(
                _import.File("t.tsv", "\"n\"\t\"text\"\n\"1\"\t\"a\"\n\"2\"\t\"say \"b\"\"\n")
            ),
            StringComparison.Ordinal
        );
}
