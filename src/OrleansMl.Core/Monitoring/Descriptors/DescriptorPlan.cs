using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>
/// Describes how an image file or a text is checked for drift. Each descriptor is counted as its percentile in a sample of the reference.
/// Percentiles are uniform without drift, so a profile needs no rows, and only the silos that serve the model read the sample.
/// </summary>
/// <param name="Input">The model's input.</param>
/// <param name="Dataset">The reference dataset.</param>
/// <param name="Split">The reference split.</param>
/// <param name="Column">The input's column.</param>
/// <param name="Rows">The size of the sample.</param>
public sealed record DescriptorPlan(
    string Input,
    DatasetManifest Dataset,
    string Split,
    DatasetColumn Column,
    int Rows
)
{
    internal const int MinRows = 20;
    private const int MaxImages = 500;
    private const int MaxTexts = 2_000;

    /// <summary>Whether the input takes image files.</summary>
    public bool IsImage => Column.Kind is ColumnKind.ImageFile;

    /// <summary>The <see cref="BundledReference"/> that holds the sample; null if it is drawn from the dataset.</summary>
    public ArtifactId? Bundled { get; init; }

    /// <summary>Equal for plans that give the same percentiles.</summary>
    internal string Key => $"|{Dataset.Id}|{Dataset.CreatedAt:O}|{Split}|{Input}={Column.Name}";

    /// <summary>The names under which the descriptors are monitored.</summary>
    internal IEnumerable<string> Names =>
        (IsImage ? ImageDescriptors.Names : TextDescriptors.Names).Select(name =>
            $"{Input}.{name}"
        );

    /// <summary>Returns whether an input is monitored through descriptors.</summary>
    internal static bool Covers(TensorSignature input) =>
        input.Preprocessed || input.Kind is ColumnKind.ImageFile;

    /// <summary>Plans the inputs that have a reference column, and adds a problem for each column that cannot be used.</summary>
    internal static List<DescriptorPlan> Of(
        ModelSignature signature,
        ReferenceColumns columns,
        DatasetManifest? reference,
        WatchPolicy policy,
        List<string> problems
    )
    {
        List<DescriptorPlan> plans = [];
        foreach (var input in signature.Inputs.Take(ProfileBuilder.MaxFeatures).Where(Covers))
        {
            if (columns.Find(input.Name) is not var (column, statistics))
                continue;

            var (limit, values) =
                input.Kind is ColumnKind.ImageFile
                    ? (MaxImages, "image files")
                    : (MaxTexts, "strings");
            var rows = column.Kind == input.Kind ? (int)Math.Min(limit, statistics.Count) : 0;
            if (rows >= MinRows)
                plans.Add(new(input.Name, reference!, policy.ReferenceSplit, column, rows));
            else
                problems.Add(
                    $"'{input.Name}' is not checked for drift: expected at least {MinRows} {values} in the reference column '{column.Name}', got {rows}."
                );
        }
        return plans;
    }

    /// <summary>Returns a histogram of percentiles for each descriptor.</summary>
    internal IEnumerable<FeatureProfile> Features(int bins) =>
        Names.Select(name => new FeatureProfile
        {
            Name = name,
            Column = Column.Name,
            DescribedInput = Input,
            IsOutput = false,
            Datatype = "FP64",
            IsCategory = false,
            ReferenceRows = Rows,
            Edges = [.. Enumerable.Range(1, bins - 1).Select(i => 100.0 * i / bins)],
            Expected = [.. Enumerable.Repeat((long)(Rows + bins - 1) / bins, bins)],
        });
}
