using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Services.Training.Data;

/// <summary>The rows that a configuration trains on.</summary>
/// <param name="Rows">The stored rows: the source itself, or a copy with the configuration's features or without young or implausible labels.</param>
/// <param name="Source">The dataset version that the configuration names.</param>
/// <param name="Time">The column with each row's timestamp; null: there is none.</param>
public sealed record TrainingData(DatasetManifest Rows, DatasetVersionId Source, string? Time)
{
    /// <summary>Returns the rows under the source's name and version numbers, as planning needs them.</summary>
    public DatasetManifest AsSource() => JoinedRows.AsSource(Rows, Source);

    /// <summary>Returns the data requirement of a model that is trained on these rows.</summary>
    public DataRequirement RequirementOf(ModelSignature signature) =>
        DataRequirements.Of(Source, Time, signature);
}
