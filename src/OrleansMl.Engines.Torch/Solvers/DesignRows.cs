using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// A linear model's design matrix, loaded in chunks: dense features as doubles, and one-hot categories as indices. A category costs one index
/// per row regardless of its cardinality. Sparse columns are read from the table itself.
/// </summary>
internal sealed class DesignRows
{
    /// <summary>Rows in memory at a time.</summary>
    public const int ChunkRows = 256;

    private const long MaxCachedBytes = 16L << 20;

    private readonly List<(double[] Values, int[] Marks)> _cached = [];
    private readonly SplitTable _table;
    private readonly ModelPlan _plan;
    private readonly IReadOnlyDictionary<string, double>? _categoryPenalties;
    private readonly List<(FeatureColumn Column, PixelConverter? Pixels, int Start)> _dense = [];
    private readonly List<(FeatureColumn.Category Column, int Start)> _marked = [];
    private readonly List<(SparseRowStore Rows, int Start)> _sparseColumns = [];
    private readonly float[] _pixels;
    private readonly Lazy<SparseNumbers?> _sparse;

    /// <param name="table">One or more rows.</param>
    /// <param name="plan">The table's plan. Every input must be passthrough or one_hot.</param>
    /// <param name="categoryPenalties">The penalties of the inputs that have their own, by name.</param>
    public DesignRows(
        SplitTable table,
        ModelPlan plan,
        IReadOnlyDictionary<string, double>? categoryPenalties = null
    )
    {
        _plan = plan;
        _categoryPenalties = categoryPenalties;
        _table = table;
        var places = new List<int>();
        var widths = InputGroup.Of(plan).Select(group => group.Inputs.Sum(i => i.Width)).ToList();
        // Dense features first, padded to whole vectors; then the categories and the sparse columns.
        foreach (
            var (column, joined, width) in Columns(widths)
                .Where(c => c.Column is FeatureColumn.Dense or FeatureColumn.Image)
        )
        {
            var image = (column as FeatureColumn.Image)?.Transform;
            _dense.Add((column, image is null ? null : new PixelConverter(image), places.Count));
            places.AddRange(Enumerable.Range(joined, width));
        }
        Numbers = Kernels.WholeVectors(places.Count);
        places.AddRange(Enumerable.Repeat(-1, Numbers - places.Count));
        foreach (var (column, joined, width) in Columns(widths).Where(c => IsCategory(c.Column)))
        {
            _marked.Add(((FeatureColumn.Category)column, places.Count));
            places.AddRange(Enumerable.Range(joined, width));
        }
        foreach (
            var (column, joined, width) in Columns(widths)
                .Where(c => c.Column is FeatureColumn.Sparse)
        )
        {
            _sparseColumns.Add((((FeatureColumn.Sparse)column).Values, places.Count));
            places.AddRange(Enumerable.Range(joined, width));
        }
        Places = [.. places];
        HasVocabulary = plan.HasVocabulary();
        Values = new double[ChunkRows * Numbers];
        Marks = new int[ChunkRows * _marked.Count];
        _pixels = new float[_dense.Max(d => (int?)(d.Column as FeatureColumn.Image)?.Length) ?? 0];

        _sparse = new(() => SparseNumbers.TryCreate(this));
    }

    public int Rows => _table.Rows;

    /// <summary>Whether the columns include the terms of a vocabulary.</summary>
    public bool HasVocabulary { get; }

    /// <summary>The table's sparse columns, each with the index in <see cref="Places"/> at which it begins.</summary>
    public ReadOnlySpan<(SparseRowStore Rows, int Start)> SparseColumns =>
        CollectionsMarshal.AsSpan(_sparseColumns);

    /// <summary>Where the rows are stored if they are on disk.</summary>
    public SpillDirectory? Spill => _table.Spill;

    /// <summary>The dense features per row, including padding. Category columns follow them.</summary>
    public int Numbers { get; }

    /// <summary>The number of one-hot entries per row.</summary>
    public int MarksOfRow => _marked.Count;

    /// <summary>Each column's index in the network's concatenated features; −1 for padding.</summary>
    public IReadOnlyList<int> Places { get; }

    /// <summary>The loaded rows' dense features.</summary>
    public double[] Values { get; }

    /// <summary>The loaded rows' one-hot indices.</summary>
    public int[] Marks { get; }

    /// <summary>All rows' non-zero numbers; null unless most numbers are zero. The first use overwrites the loaded rows.</summary>
    public SparseNumbers? Sparse => _sparse.Value;

    /// <summary>Returns each column's L2 penalty in the order of <see cref="Places"/>, followed by 0 for the bias.</summary>
    public double[] PenaltiesOf(double shared)
    {
        double[] joined =
        [
            .. _plan.Inputs.SelectMany(input =>
                Enumerable.Repeat(
                    _categoryPenalties?.GetValueOrDefault(input.Name, shared) ?? shared,
                    input.Width
                )
            ),
        ];
        return [.. Places.Select(place => place < 0 ? shared : joined[place]), 0];
    }

    /// <summary>Loads the rows from <paramref name="start"/> on; returns how many.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Load(int start)
    {
        var count = Math.Min(ChunkRows, Rows - start);
        foreach (var (column, pixels, place) in _dense)
        {
            for (var i = 0; i < count; i++)
            {
                var to = Values.AsSpan((i * Numbers) + place);
                if (column is FeatureColumn.Image image)
                {
                    pixels!.Convert(image.Pixels(start + i), 1, _pixels);
                    Planes(_pixels, image.Transform.Channels, to);
                    continue;
                }
                var from = ((FeatureColumn.Dense)column).Values[start + i];
                for (var j = 0; j < from.Length; j++)
                    to[j] = from[j];
            }
        }
        return LoadMarks(start);
    }

    /// <summary>Loads the next chunk of a pass over all rows. The first chunks are kept, because gathering their columns costs as much as the pass.</summary>
    public int LoadCached(int start)
    {
        var chunk = start / ChunkRows;
        if (chunk < _cached.Count)
        {
            _cached[chunk].Values.CopyTo(Values, 0);
            _cached[chunk].Marks.CopyTo(Marks, 0);
            return Math.Min(ChunkRows, Rows - start);
        }

        var count = Load(start);
        var bytes = (Values.LongLength * sizeof(double)) + (Marks.LongLength * sizeof(int));
        if (chunk == _cached.Count && Spill is null && (chunk + 1) * bytes <= MaxCachedBytes)
            _cached.Add(([.. Values], [.. Marks]));
        return count;
    }

    /// <summary>Loads only the <see cref="Marks"/> of the rows from <paramref name="start"/> on; returns the number of rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int LoadMarks(int start)
    {
        var count = Math.Min(ChunkRows, Rows - start);
        for (var c = 0; c < _marked.Count; c++)
        {
            var (column, place) = _marked[c];
            for (var i = 0; i < count; i++)
                Marks[(i * _marked.Count) + c] = place + column.Index[start + i][0];
        }
        return count;
    }

    /// <summary>Returns a linear layer's scores for some rows, as rows × outputs.</summary>
    /// <param name="weight">Outputs × joined features.</param>
    /// <param name="bias">One per output.</param>
    /// <param name="first">The first row.</param>
    /// <param name="rows">The number of rows.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] Score(float[] weight, float[] bias, int first, int rows)
    {
        var scores = new double[rows * bias.Length];
        var width = weight.Length / bias.Length;
        int[] places = [.. Places];
        var weights = new double[bias.Length][];
        for (var k = 0; k < bias.Length; k++)
        {
            weights[k] = new double[places.Length];
            for (var i = 0; i < places.Length; i++)
                weights[k][i] = places[i] < 0 ? 0 : weight[(k * width) + places[i]];
        }
        for (var row = 0; row < rows; row++)
        {
            var i = row % ChunkRows;
            if (i == 0)
                Load(first + row);
            for (var k = 0; k < bias.Length; k++)
                scores[(row * bias.Length) + k] = bias[k] + Dot(i, weights[k]);
        }

        // The weights of a vocabulary fit in the cache only one output at a time.
        for (var k = 0; k < bias.Length; k++)
        {
            for (var row = 0; row < rows; row++)
                scores[(row * bias.Length) + k] += SparseDot(first + row, weights[k]);
        }
        return scores;
    }

    /// <summary>Returns the weighted sum of a row's sparse columns, for weights in the order of <see cref="Places"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double SparseDot(int row, ReadOnlySpan<double> weights)
    {
        var sum = 0.0;
        foreach (var (rows, start) in SparseColumns)
        {
            foreach (var (place, value) in rows[row])
                sum += value * weights[start + place];
        }
        return sum;
    }

    /// <summary>Adds a multiple of a row's sparse columns to <paramref name="sums"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void SparseAdd(double factor, int row, Span<double> sums)
    {
        foreach (var (rows, start) in SparseColumns)
        {
            foreach (var (place, value) in rows[row])
                sums[start + place] += value * factor;
        }
    }

    /// <summary>Returns the weighted sum of a loaded row, for weights in the order of <see cref="Places"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double Dot(int row, double[] weights)
    {
        var sum = Kernels.Dot(Values.AsSpan(row * Numbers, Numbers), weights);
        foreach (var mark in Marks.AsSpan(row * MarksOfRow, MarksOfRow))
            sum += weights[mark];
        return sum;
    }

    private IEnumerable<(FeatureColumn Column, int Joined, int Width)> Columns(List<int> widths)
    {
        var joined = 0;
        for (var i = 0; i < widths.Count; i++)
        {
            yield return (_table.Features[i], joined, widths[i]);
            joined += widths[i];
        }
    }

    private static bool IsCategory(FeatureColumn column) => column is FeatureColumn.Category;

    /// <summary>Pixels by channel, as the network flattens them.</summary>
    private static void Planes(float[] pixels, int channels, Span<double> planes)
    {
        var size = pixels.Length / channels;
        for (var i = 0; i < pixels.Length; i++)
            planes[(i % channels * size) + (i / channels)] = pixels[i];
    }
}
