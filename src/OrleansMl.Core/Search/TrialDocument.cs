using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Search;

/// <summary>A task that runs a trial up to its next rung on a training slot.</summary>
/// <param name="Config">The training configuration, with a cross-validation.</param>
/// <param name="Dataset">The training dataset version.</param>
/// <param name="Until">The number of folds to have completed at that rung.</param>
public sealed record TrialDocument(string Config, DatasetVersionId Dataset, int Until)
    : IUsesResources
{
    /// <summary>The task kind.</summary>
    public const string Kind = "trial";

    /// <summary>Part of the document's hash, so that scores from an earlier way of forming folds are not reused.</summary>
    public int FoldsVersion { get; init; }

    // For the rolling upgrade only. A silo of the previous release reads this flag, and finds a trial's task by the same text.
    [JsonInclude]
    internal bool UsesTextVocabulary { get; init; } = true;

    /// <summary>See <see cref="DefaultsRevisions"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DefaultsRevision { get; init; }

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.KeepsNumericIds"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsNumericIds { get; init; }

    /// <summary>The version that every fold fine-tunes; null if it trains from scratch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelVersionId? Start { get; init; }

    /// <summary>The rows to use; null for all rows of the dataset.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TrialSample? Sample { get; init; }

    /// <summary>The checkpoint to resume from, or null to start from scratch.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>The trial is pruned once this rival clearly leads; null scores every fold.</summary>
    public PruningBaseline? Rival { get; init; }

    /// <summary>Whether to also export a model and measure it in the serving engine.</summary>
    public bool Measures { get; init; }

    /// <summary>Returns the configuration's encoders, which the search has replaced with exact versions.</summary>
    public IEnumerable<string> ListEncoders() =>
        StoredConfigs.Find(Config)?.EncoderReferences ?? [];

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Read(ResourceKind.Dataset, Dataset.Name);
        if (Start is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Name);
        foreach (var encoder in ListEncoders())
            yield return ResourceUse.Read(ResourceKind.Model, encoder);
    }
}
