using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Search;

/// <summary>Decides whether a search's trials run on a sample, and on how many rows.</summary>
internal static class SearchSampling
{
    /// <summary>The fraction of the budget that a quick trial of trees should take.</summary>
    private const double QuickTrialFraction = 0.03;

    /// <summary>However short the budget, this many rows are kept, because smaller samples favor other models than all rows do.</summary>
    private const long MinTimedRows = 200_000;

    /// <summary>A sample that saves less time than this factor is not worth its noise.</summary>
    private const int MinTimeFactor = 2;

    /// <summary>The rows outside the most frequent class that make the scores of one fold comparable.</summary>
    private const long MinorityRows = 2_000;

    /// <summary>What a worker needs without any data.</summary>
    private const long RuntimeBytes = 320L << 20;

    private const long MinAvailableBytes = 32L << 20;

    /// <summary>Five ensemble members hold a table each, and a fit copies its folds, encodes them and bins them.</summary>
    private const int TableCopies = 8;

    /// <summary>The folds, the search for duplicates and the predictions.</summary>
    private const int WorkingBytesPerRow = 256;

    /// <summary>What LightGBM holds per row, in addition to a byte per feature.</summary>
    private const int TreeBytesPerRow = 64;

    /// <summary>A text's features take at least the hash buckets of trees.</summary>
    private const int MinTextBytes = 1_024;

    /// <summary>The size of a text's n-gram features as a multiple of its compressed size.</summary>
    private const int TextExpansion = 16;

    /// <summary>Adds the size of the sample to a search that is beginning.</summary>
    public static SearchState Plan(
        SearchState state,
        SearchDocument document,
        DatasetManifest dataset,
        TrainingConfig config,
        ModelPlan model
    )
    {
        var (rows, reason) = (document.SampleRows ?? config.CrossValidation?.MaxRows) is { } asked
            ? (asked, "as requested")
            : Choose(document, dataset, model);
        if (rows >= SearchFolds.CountLabeledRows(dataset, config.Outputs[0].Column))
            return state;

        List<string> notes =
        [
            .. state.Notes,
            $"The trials ran on a random sample of up to {rows:N0} of the {state.Rows:N0} rows, {reason}. To choose the size, set 'sample_rows' (--sample-rows).",
        ];
        if (document.Constraints.Count > 0)
            notes.Add(
                "The constraints were measured on models of the sample. The final model has as many trees, but may know more categories and so be larger."
            );

        var available = AvailableOf(document.Memory.Run);
        var treeBytes = state.Rows * (TreeBytesPerRow + model.Inputs.Count);
        var isTooLarge =
            document.Training is null && treeBytes > available && AllowsOtherFamilies(document);
        if (isTooLarge)
            notes.Add(
                $"Tree models were left out of the search, because they need about {treeBytes >> 20:N0} MiB for all rows, and a worker has {available >> 20:N0} MiB for data (Workers:MemoryLimitBytes)."
            );
        return state with
        {
            SampleRows = (int)rows,
            IsTooLargeForTrees = isTooLarge,
            Notes = notes,
        };
    }

    /// <summary>Returns the document from which the spaces of a search that has begun are built.</summary>
    public static SearchDocument Apply(SearchDocument document, SearchState state) =>
        document with
        {
            SampleRows = state.SampleRows,
            ExcludeModels = state.IsTooLargeForTrees
                ?
                [
                    .. document.ExcludeModels,
                    ModelFamilies.Trees,
                    ModelFamilies.KeyOf(ModelFamilies.ExtraTrees),
                ]
                : document.ExcludeModels,
        };

    private static long AvailableOf(long limit) =>
        Math.Max(MinAvailableBytes, limit - RuntimeBytes);

    private static bool AllowsOtherFamilies(SearchDocument document) =>
        !document.ExcludeModels.Contains(ModelFamilies.Linear);

    private static (long Rows, string Reason) Choose(
        SearchDocument document,
        DatasetManifest dataset,
        ModelPlan model
    )
    {
        var rowBytes =
            model.Inputs.Sum(input => BytesOf(input, dataset))
            + (sizeof(float) * model.Heads.Count);
        var byMemory = Math.Clamp(
            AvailableOf(document.Memory.Trial) / ((TableCopies * rowBytes) + WorkingBytesPerRow),
            CrossValidationConfig.MinSampleRows,
            int.MaxValue
        );

        var cost = new TableCost(
            DefaultSpaces.CountTrainingRows(dataset),
            dataset.Schema.Count,
            model.Heads.Sum(head => Math.Max(1, head.Classes.Count))
        );
        var affordable =
            QuickTrialFraction
            * TableCost.NominalSeconds(document.Budget)
            / (ModelFamilies.QuickIterations * cost.IterationSeconds);
        var minorityFactor =
            SearchFolds.CountMinorityRows(dataset, model.Heads[0].Column) is { } minority
            && model.Heads[0].Type is not FeatureType.Number
                ? (double)MinorityRows / minority
                : 0;
        var byTime = Math.Max(MinTimedRows, cost.Rows * Math.Max(affordable, minorityFactor));

        return byTime < byMemory && MinTimeFactor * byTime <= cost.Rows
            ? ((long)byTime, "to try more models within the time budget")
            : (byMemory, "to stay within a worker's memory limit");
    }

    private static long BytesOf(InputPlan input, DatasetManifest dataset) =>
        input.RowTransform() switch
        {
            ImageTransform { Resize: null } image => (long)image.Height
                * image.Width
                * image.Channels,
            TextTransform => Math.Max(
                MinTextBytes,
                TextExpansion * dataset.Bytes / Math.Max(1, dataset.Rows)
            ),
            CategoryTransform category => sizeof(float) * (1L + category.MeansPerValue),
            VectorTransform vector => sizeof(float) * vector.Length,
            DateTransform date => sizeof(float) * date.Width,
            TokenTransform tokens => sizeof(float) * tokens.Width,
            TensorTransform tensor => sizeof(float) * tensor.Width,
            TagsTransform tags => sizeof(float) * tags.Values.Count,
            _ => sizeof(float),
        };
}
