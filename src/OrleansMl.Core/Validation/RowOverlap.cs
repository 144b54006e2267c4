using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Numerics;
using static System.FormattableString;

namespace OrleansMl.Core.Validation;

/// <summary>Counts exactly how many rows of one table also occur in another. It keeps a hash for each row of the first. Not thread-safe.</summary>
public sealed class RowOverlap
{
    private const double MostlyDistinct = 0.9;

    private readonly DuplicateCounter<UInt128> _counter = new();
    private readonly StringBuilder _row = new();
    private long _otherRows;

    /// <summary>The rows of the first table.</summary>
    public long Rows => _counter.Rows;

    /// <summary>The rows of the first table that have an equal in the other. Each row there matches once.</summary>
    public long Shared => _counter.MatchedPairs;

    /// <summary>Whether the tables share more rows than coincidence explains. Where equal rows are common, that takes half of the smaller table.</summary>
    public bool IsRepetition =>
        Shared > 0
        && (
            _counter.DistinctRows >= MostlyDistinct * Rows
            || 2 * Shared >= Math.Min(Rows, _otherRows)
        );

    /// <summary>Adds rows of the first table.</summary>
    public void Add(IReadOnlyList<DatasetColumn> schema, DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        for (var row = 0; row < batch.Rows; row++)
            _counter.Add(Hash(schema, batch, row));
    }

    /// <summary>Adds rows of the other table, after all of the first.</summary>
    public void AddOther(IReadOnlyList<DatasetColumn> schema, DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        for (var row = 0; row < batch.Rows; row++, _otherRows++)
        {
            var hash = Hash(schema, batch, row);
            if (_counter.Contains(hash))
                _counter.AddOther(hash);
        }
    }

    internal static UInt128 Hash(string text)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan()), digest);
        return MemoryMarshal.Read<UInt128>(digest);
    }

    private UInt128 Hash(IReadOnlyList<DatasetColumn> schema, DatasetBatch batch, int row)
    {
        _row.Clear();
        foreach (var (column, values) in schema.Zip(batch.Columns))
        {
            var width = column.Shape.Aggregate(1, (a, b) => a * b);
            var text = values switch
            {
                { Numbers: { } numbers } => Invariant($"{numbers[row]}"),
                { Pixels: { } pixels } => Convert.ToBase64String(pixels, row * width, width),
                { Vectors: { } vectors } => string.Join(
                    ',',
                    vectors[(row * width)..((row + 1) * width)]
                        .Select(number => number.ToString(CultureInfo.InvariantCulture))
                ),
                _ => CategoryText.Of(null, values, row),
            };
            _row.Append(text?.Length ?? -1).Append(':').Append(text);
        }
        return Hash(_row.ToString());
    }
}
