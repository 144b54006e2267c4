using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>A value that a number cannot hold stays text, or is rejected.</summary>
public sealed class CodesAndDigitsTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("+447700900123|+447700900456", ColumnKind.Text)]
    [InlineData("5550132|5550133|+14155550132", ColumnKind.Text)]
    [InlineData("1|2|+33 612 345 678", ColumnKind.Text)]
    [InlineData("+5|+12|-3", ColumnKind.Integer)]
    [InlineData("+1,250,000,000|+2,500,000,000", ColumnKind.Integer)]
    [InlineData("+250000000|+120000000|-40000000", ColumnKind.Integer)]
    [InlineData("-3|+5|+120000000", ColumnKind.Integer)]
    [InlineData("+120000000|+120000000.5", ColumnKind.Number)]
    public async Task Phone_numbers_stay_text_and_signed_numbers_do_not(
        string values,
        ColumnKind expected
    )
    {
        _import.Options.InferenceRows = 2;

        var result = await _import.RunAsync(Column(values));

        Assert.Equal(expected, result.Schema[0].Kind);
        if (expected is ColumnKind.Text)
            Assert.Equal(values.Split('|'), _import.Rows(result).Select(row => row[0]));
    }

    [Theory]
    [InlineData("12345|22345", "1|2|3|02345", "'02345' would lose its zeros")]
    [InlineData("1.5|2", "00501", "'00501' would lose its zeros")]
    [InlineData("12345|22345", "+447700900123", "would lose its plus sign")]
    [InlineData("12345|22345", "0|0.5|-3|+120000000", null)]
    public async Task An_append_turns_codes_into_numbers_only_on_request(
        string stored,
        string added,
        string? lost
    )
    {
        _import.Options.InferenceRows = 2;
        var parent = Import.Commit(await _import.RunAsync(Column(stored)));
        var append = new DatasetImportRequest
        {
            Name = "d",
            Files = [Column(added)],
            AppendTo = parent,
        };

        if (lost is null)
            await _import.RunAsync(append);
        else
            Assert.Matches($"{lost}.*'column x=text'", await _import.RefusalAsync(append));
        await _import.RunAsync(
            append with
            {
                ColumnKinds = new Dictionary<string, ColumnKind> { ["x"] = ColumnKind.Number },
            }
        );
    }

    [Theory]
    [InlineData("1|1.000000000000000001", true)]
    [InlineData("0.5|9007199254740993", true)]
    [InlineData("$90,071,992,547,409.93|$1.50", true)]
    // Python's repr, NumPy's savetxt and a database's padding of exact floats.
    [InlineData("0.30000000000000004|1.000000000000000056e-01|19.990000000000000000", false)]
    public async Task Rounded_decimals_get_a_note(string values, bool isRounded)
    {
        var result = await _import.RunAsync(Column(values));

        Assert.Equal(ColumnKind.Number, result.Schema[0].Kind);
        Assert.Equal(
            isRounded,
            result.Reading.Any(note => note.Contains("were rounded", StringComparison.Ordinal))
        );
    }

    private DatasetSourceFile Column(string values) =>
        _import.File(
            "t.csv",
            $"x,n\n{string.Concat(values.Split('|').Select((value, n) => $"\"{value}\",{n}\n"))}"
        );
}
