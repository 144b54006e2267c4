using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The non-zero numbers of a mostly empty design matrix, such as one of hashed text, in compressed sparse row form. The sums have
/// the same order as those of <see cref="Kernels"/>, so a model's weights do not depend on which form was used.
/// </summary>
internal sealed class SparseNumbers
{
    /// <summary>One non-zero number costs about as much time as a whole vector of dense numbers.</summary>
    private const int MinNumbersPerEntry = 2 * Kernels.Lanes;

    private readonly List<int> _rowStarts = [0];
    private readonly List<SparseEntry> _entries = [];

    private SparseNumbers() { }

    /// <summary>Returns the sparse form, or null if the rows are too dense or do not fit in memory.</summary>
    public static SparseNumbers? TryCreate(DesignRows rows)
    {
        if (rows.Spill is not null || rows.Numbers < MinNumbersPerEntry)
            return null;

        var sparse = new SparseNumbers();
        for (var start = 0; start < rows.Rows; start += DesignRows.ChunkRows)
        {
            var count = rows.Load(start);
            for (var i = 0; i < count; i++)
                sparse.Append(rows.Values.AsSpan(i * rows.Numbers, rows.Numbers));

            if (sparse._entries.Count > (long)(start + count) * rows.Numbers / MinNumbersPerEntry)
                return null;
        }
        return sparse;
    }

    /// <summary>Returns the weighted sum of a row's numbers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double Dot(int row, ReadOnlySpan<double> weights)
    {
        Span<double> lanes = stackalloc double[Kernels.Lanes];
        foreach (var (place, value) in EntriesOf(row))
            lanes[place % Kernels.Lanes] += value * weights[place];
        return Vector512.Sum(Vector512.Create<double>(lanes));
    }

    /// <summary>Adds a multiple of a row's numbers to <paramref name="sums"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Add(double factor, int row, Span<double> sums)
    {
        foreach (var (place, value) in EntriesOf(row))
            sums[place] += value * factor;
    }

    private ReadOnlySpan<SparseEntry> EntriesOf(int row) =>
        CollectionsMarshal.AsSpan(_entries)[_rowStarts[row].._rowStarts[row + 1]];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Append(ReadOnlySpan<double> numbers)
    {
        for (var place = 0; place < numbers.Length; place++)
        {
            // The table stores its numbers in single precision, so nothing is rounded.
            if (numbers[place] != 0)
                _entries.Add(new SparseEntry(place, (float)numbers[place]));
        }
        _rowStarts.Add(_entries.Count);
    }
}
