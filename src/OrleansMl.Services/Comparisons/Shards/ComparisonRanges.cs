using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>Cuts a comparison into ranges whose predictions are quick to compute and small to keep.</summary>
internal static class ComparisonRanges
{
    private const int MinRows = 64;
    private const int MaxRows = 1_024;
    private const int MaxLightRows = 65_536;
    private const long MaxOutputValues = 2 << 20;

    /// <summary>The size assumed for a dimension that varies.</summary>
    private const int VariableSize = 256;

    public static List<FileRange> Of(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        ComparedRows chosen
    )
    {
        var values = models
            .SelectMany(model => model.Signature.Outputs)
            .Sum(output =>
                output
                    .Shape.Skip(1)
                    .Aggregate(1.0, (all, size) => all * (size < 0 ? VariableSize : size))
            );

        var isLight = models.All(model => LightJobs.IsTabular(model.Signature));
        var rows = Math.Clamp(
            MaxOutputValues / Math.Max(1, values),
            MinRows,
            isLight ? MaxLightRows : MaxRows
        );

        var ranges = dataset
            .Shards.GetRanges()
            .Where(range => chosen.MayInclude(range.Shard, range.Position));
        return [.. FileRange.Divide(ranges, (long)rows)];
    }
}
