namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>A head's target values.</summary>
internal abstract record TargetColumn
{
    private protected TargetColumn() { }

    /// <summary>Probabilistic labels: a probability per class, or for false and true. Null for hard labels. Metrics always use the hard label.</summary>
    public RowStore<float>? Probabilities { get; init; }

    /// <summary>The sample weights, whose training mean is 1; null if all are 1.</summary>
    public RowStore<float>? Weights { get; init; }

    /// <summary>The factors of the predicted rates; null if all are 1.</summary>
    public RowStore<float>? Exposures { get; init; }

    /// <summary>An earlier model's scores, as rows × scores, to which a fit adds its own; null for none. Copies of the rows omit them.</summary>
    public double[]? Offsets { get; init; }

    /// <summary>The first of the rows that hold a linear model at their <see cref="Offsets"/>, whatever their targets; null if none does.</summary>
    public int? FirstAnchor { get; init; }

    /// <summary>The column's rows.</summary>
    public IRowStore Store =>
        this switch
        {
            Category category => category.Classes,
            Binary binary => binary.Flags,
            _ => ((Number)this).Values,
        };

    /// <summary>Returns a row's class index, flag or first number.</summary>
    public float Read(int row) =>
        this switch
        {
            Category category => category.Classes[row][0],
            Binary binary => binary.Flags[row][0],
            _ => ((Number)this).Values[row][0],
        };

    public float WeightOf(int row) => Weights?[row][0] ?? 1;

    public float ExposureOf(int row) => Exposures?[row][0] ?? 1;

    /// <summary>Concatenates this column's rows from two splits.</summary>
    public TargetColumn Concat(TargetColumn more) =>
        (this, more) switch
        {
            (Category a, Category b) => (TargetColumn)new Category(a.Classes.Concat(b.Classes)),
            (Binary a, Binary b) => new Binary(a.Flags.Concat(b.Flags)),
            (Number a, Number b) => new Number(a.Values.Concat(b.Values)),
            _ => throw new ArgumentException($"Expected {GetType()}.", nameof(more)),
        } with
        {
            Probabilities = Probabilities?.Concat(more.Probabilities!),
            Weights = Weights?.Concat(more.Weights!),
            Exposures = Exposures?.Concat(more.Exposures!),
        };

    /// <summary>Returns a view of the first rows.</summary>
    public TargetColumn First(int rows) =>
        this switch
        {
            Category category => (TargetColumn)new Category(category.Classes.First(rows)),
            Binary binary => new Binary(binary.Flags.First(rows)),
            _ => new Number(((Number)this).Values.First(rows)),
        } with
        {
            Probabilities = Probabilities?.First(rows),
            Weights = Weights?.First(rows),
            Exposures = Exposures?.First(rows),
        };

    /// <summary>Copies the given rows.</summary>
    public TargetColumn Take(int[] rows) =>
        this switch
        {
            Category category => (TargetColumn)new Category(category.Classes.Take(rows)),
            Binary binary => new Binary(binary.Flags.Take(rows)),
            _ => new Number(((Number)this).Values.Take(rows)),
        } with
        {
            Probabilities = Probabilities?.Take(rows),
            Weights = Weights?.Take(rows),
            Exposures = Exposures?.Take(rows),
        };

    /// <summary>One class index per row.</summary>
    public sealed record Category(RowStore<int> Classes) : TargetColumn;

    /// <summary>0 or 1 per row.</summary>
    public sealed record Binary(RowStore<float> Flags) : TargetColumn;

    /// <summary>Each row's values in their own unit, less the output's offset.</summary>
    public sealed record Number(RowStore<float> Values) : TargetColumn;
}
