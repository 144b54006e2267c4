using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class EncodingImportTests : IDisposable
{
    private const string Western = "windows-1252";
    private const string Csv = "city,n\nKöln,1\n";

    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData(Csv, Western)]
    [InlineData(Csv, "utf-16")]
    [InlineData("{\"city\":\"Köln\"}\n", Western)]
    public async Task A_file_that_is_not_UTF_8_needs_the_option(string text, string encoding)
    {
        var bytes = StrictText.Find(encoding).GetBytes(text);

        var error = await Assert.ThrowsAsync<InvalidInputException>(() => ImportAsync(bytes));
        var result = await ImportAsync(bytes, encoding);

        Assert.Equal(ErrorCauses.InvalidEncoding, error.Cause);
        Assert.Equal("Köln", _import.Rows(result)[0][0]);
        Assert.Equal(encoding, result.Form!.Encoding);
    }

    [Theory]
    [InlineData(Western, Western, false)]
    [InlineData(Western, "utf-8", false)]
    [InlineData(Western, "utf-8", true)]
    [InlineData(Western, "utf-16be", true)]
    [InlineData("utf-16", "utf-16", false)]
    [InlineData("utf-16", "utf-8", false)]
    public async Task An_append_is_read_in_the_datasets_encoding_unless_it_is_UTF_8_or_has_a_mark(
        string remembered,
        string later,
        bool hasMark
    )
    {
        var first = await ImportAsync(StrictText.Find(remembered).GetBytes(Csv), remembered);
        var encoding = StrictText.Find(later);

        var second = await ImportAsync(
            [.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes("city,n\nZürich,2\n")],
            parent: first
        );

        Assert.Equal("Zürich", _import.Rows(second)[0][0]);
        Assert.Equal(remembered, second.Form!.Encoding);
    }

    [Fact]
    public async Task A_UTF_8_append_is_recognized_wherever_its_only_accent_is()
    {
        var first = await ImportAsync(StrictText.Find(Western).GetBytes(Csv), Western);

        // Around the end of the reader's buffer of 64 KiB.
        for (var length = 65_526; length < 65_531; length++)
        {
            var city = $"{new string('x', length)}ü";
            var bytes = Encoding.UTF8.GetBytes($"city,n\n{city},2\n");
            Assert.Equal(city, _import.Rows(await ImportAsync(bytes, parent: first))[0][0]);
        }
    }

    [Fact]
    public async Task A_damaged_UTF_8_append_is_rejected_and_not_read_in_the_datasets_encoding()
    {
        var first = await ImportAsync(StrictText.Find(Western).GetBytes(Csv), Western);
        byte[] damaged = [.. "city,n\nŁódź,2\nZürich,3\nK"u8, 0xF6, .. "ln,4\n"u8];

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            ImportAsync(damaged, parent: first)
        );

        Assert.Contains("(line 4)", error.Message);
    }

    [Fact]
    public async Task The_option_is_obeyed_with_a_warning_if_the_file_looks_like_UTF_8()
    {
        var result = await ImportAsync(Encoding.UTF8.GetBytes(Csv), Western);

        Assert.Equal("KÃ¶ln", _import.Rows(result)[0][0]);
        Assert.Contains(result.Reading, note =>
            note.StartsWith("warning: t.csv looks like UTF-8", StringComparison.Ordinal)
        );
    }

    private Task<DatasetImportResult> ImportAsync(
        byte[] content,
        string? encoding = null,
        DatasetImportResult? parent = null
    ) =>
        _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [_import.File("t.csv", content)],
                Table = new() { Encoding = encoding },
                AppendTo = parent is null ? null : Import.Commit(parent),
            }
        );
}
