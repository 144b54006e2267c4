using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>A table's rows as a binned LightGBM dataset.</summary>
internal sealed unsafe class TreeRows : IDisposable
{
    private nint _handle;

    /// <summary>Puts the rows into bins.</summary>
    /// <param name="table">One or more rows, all inputs in one column of features.</param>
    /// <param name="scores">The trees of one iteration: the number of classes, or 1.</param>
    /// <param name="reference">The training rows whose bins validation rows in memory take; null for training rows.</param>
    public TreeRows(SplitTable table, string parameters, int scores = 1, TreeRows? reference = null)
    {
        var features = ((FeatureColumn.Dense)table.Features[0]).Values;
        if (features.Spill is not null)
        {
            _handle = StreamedBins.Create(features, scores, parameters);
            return;
        }

        var pieces = features.Pieces.ToArray();
        var pins = pieces.Select(piece => piece.Pin()).ToArray();
        var data = stackalloc void*[pieces.Length];
        var rows = stackalloc int[pieces.Length];
        var order = stackalloc int[pieces.Length];
        for (var i = 0; i < pieces.Length; i++)
        {
            data[i] = pins[i].Pointer;
            rows[i] = pieces[i].Length / features.Width;
            order[i] = 1;
        }
        try
        {
            LightGbm.Check(
                LightGbm.LGBM_DatasetCreateFromMats(
                    pieces.Length,
                    data,
                    LightGbm.Single,
                    rows,
                    features.Width,
                    order,
                    parameters,
                    reference?.Handle ?? 0,
                    out _handle
                )
            );
        }
        finally
        {
            foreach (var pin in pins)
                pin.Dispose();
        }
    }

    /// <summary>The native dataset.</summary>
    public nint Handle => _handle;

    /// <summary>Sets each row's target and weight.</summary>
    public void SetTargets(TreeTarget target)
    {
        Set("label", target.Values);
        if (target.Weights is { } weights)
            Set("weight", weights);
    }

    /// <summary>Sets the number of consecutive rows of each query.</summary>
    public void SetQueries(ReadOnlySpan<int> sizes)
    {
        fixed (int* data = sizes)
            LightGbm.Check(
                LightGbm.LGBM_DatasetSetField(
                    _handle,
                    "group",
                    data,
                    sizes.Length,
                    LightGbm.Integer
                )
            );
    }

    /// <summary>Sets the initial scores, ordered by class, then row.</summary>
    public void SetInitialScores(ReadOnlySpan<double> scores)
    {
        fixed (double* data = scores)
            LightGbm.Check(
                LightGbm.LGBM_DatasetSetField(
                    _handle,
                    "init_score",
                    data,
                    scores.Length,
                    LightGbm.Double
                )
            );
    }

    public void Dispose()
    {
        if (_handle != 0)
            _ = LightGbm.LGBM_DatasetFree(_handle);
        _handle = 0;
    }

    private void Set(string field, ReadOnlySpan<float> values)
    {
        fixed (float* data = values)
            LightGbm.Check(
                LightGbm.LGBM_DatasetSetField(_handle, field, data, values.Length, LightGbm.Single)
            );
    }
}
