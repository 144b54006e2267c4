using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Parsing;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.SvmLight;

/// <summary>Parses lines such as <c>2 qid:7 1:0.5 3:1 # comment</c>. Not thread-safe.</summary>
/// <param name="text">The reader, which this instance disposes.</param>
/// <param name="name">The file's name, for messages.</param>
/// <param name="longest">The most characters of a line.</param>
internal sealed class SvmLightLines(TextReader text, string name, int longest) : IDisposable
{
    /// <summary>Every index becomes a column, so sparse files with more features are rejected.</summary>
    private const int MaxIndex = 2_000;

    private const string QueryPrefix = "qid:";
    private const int MaxQuotedLength = 60;

    private readonly RecordReader _reader = new(text, name, RecordReader.None, longest)
    {
        IgnoresQuotes = true,
    };

    /// <summary>The number, from 1, of the current line.</summary>
    public long Line => _reader.Line;

    public string Label { get; private set; } = "";

    /// <summary>The query's ID; empty if the line has none.</summary>
    public string Query { get; private set; } = "";

    /// <summary>The text after '#'; empty if the line has none.</summary>
    public string Comment { get; private set; } = "";

    /// <summary>The values as written, by index.</summary>
    public Dictionary<int, string> Features { get; } = [];

    /// <summary>Goes to the next line that is not blank or a comment; false at the end.</summary>
    /// <exception cref="InvalidInputException">The line is malformed.</exception>
    public bool Read()
    {
        while (_reader.Read())
        {
            var parts = _reader[0].ToString().Split('#', 2, StringSplitOptions.TrimEntries);
            if (
                parts[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                is not [var label, .. var fields]
            )
                continue;

            Label = RequireNumber(label, "a numeric label");
            Query = "";
            Comment = parts.ElementAtOrDefault(1) ?? "";
            Features.Clear();
            foreach (var field in fields)
                Add(field);
            return true;
        }
        return false;
    }

    public void Dispose() => _reader.Dispose();

    private void Add(string field)
    {
        if (field.StartsWith(QueryPrefix, StringComparison.Ordinal))
        {
            Query = field[QueryPrefix.Length..];
            return;
        }

        if (
            field.Split(':') is not [var key, var value]
            || !int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        )
            throw Expected("a feature such as 3:0.5", field);
        if (index > MaxIndex)
            throw Expected(Invariant($"a feature index of at most {MaxIndex:N0}"), field);

        // LETOR 4.0 writes NULL for a missing value.
        if (
            !Features.TryAdd(
                index,
                value is "NULL" or "nan"
                    ? ""
                    : RequireNumber(value, Invariant($"a number for feature {index}"))
            )
        )
            throw Expected("each feature once", field);
    }

    private string RequireNumber(string value, string expected) =>
        double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
            ? value.TrimStart('+')
            : throw Expected(expected, value);

    private InvalidInputException Expected(string expected, string got) =>
        new(
            Invariant(
                $"{name}, line {Line}: expected {expected} in the SVMlight format, got '{got[..Math.Min(got.Length, MaxQuotedLength)]}'."
            )
        );
}
