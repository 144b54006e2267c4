using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Training;

/// <summary>The document of the task that ranks the rows for a screening, on a compute slot.</summary>
/// <param name="Dataset">The version to screen.</param>
/// <param name="Target">The label column.</param>
/// <param name="Except">The columns to ignore.</param>
/// <param name="MinScore">The lowest score that is flagged; null chooses it from the scores.</param>
public sealed record ScreeningJob(
    DatasetVersionId Dataset,
    string Target,
    IReadOnlyList<string> Except,
    double? MinScore
) : IUsesResources
{
    /// <summary>The task type.</summary>
    public const string Kind = "screen-rows";

    /// <summary>The file with the numbers of the rows that a cleaned dataset leaves out, as a JSON array.</summary>
    public const string RemovedFile = "removed.json";

    /// <summary>The pretrained encoder of the image files or the free text, if any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PinnedEncoder? Encoder { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Read(ResourceKind.Dataset, Dataset.Name);
        if (Encoder is { } encoder)
            yield return ResourceUse.Read(ResourceKind.Model, encoder.Reference);
    }
}
