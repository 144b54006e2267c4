using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Features.Corrections;

/// <summary>Hashes the identity of a row. Not thread-safe.</summary>
internal sealed class EventIdHasher(CorrectionRule rule)
{
    private readonly XxHash128 _hash = new();

    /// <summary>Returns the <see cref="EventRevision.Id"/> of a row; 0 when a declared identity is incomplete.</summary>
    public UInt128 Of(ColumnBatch[] columns, int row)
    {
        if (rule is CorrectionRule.None)
            return 0;

        _hash.Reset();
        foreach (var column in columns)
        {
            var isMissing = IsMissing(column, row);
            if (isMissing && rule is CorrectionRule.Declared)
                return 0;
            _hash.Append([isMissing ? (byte)0 : (byte)1]);
            if (!isMissing)
                Append(column, row);
        }
        return _hash.GetCurrentHashAsUInt128();
    }

    private static bool IsMissing(ColumnBatch column, int row) =>
        column switch
        {
            { Texts: { } texts } => string.IsNullOrEmpty(texts[row]),
            { Numbers: { } numbers } => double.IsNaN(numbers[row]),
            _ => column.Missing?[row] == true,
        };

    private void Append(ColumnBatch column, int row)
    {
        if (column.Texts?[row] is { } text)
        {
            text = ValueText.ToKey(text);
            Append(text.Length);
            _hash.Append(MemoryMarshal.AsBytes(text.AsSpan()));
        }
        else if (column.Numbers is { } numbers)
            Append(BitConverter.DoubleToInt64Bits(numbers[row]));
        else if (column.Booleans is { } flags)
            Append(flags[row] ? 1 : 0);
        else
            Append(column.Integers![row]);
    }

    private void Append(long value) => _hash.Append(MemoryMarshal.AsBytes([value]));
}
