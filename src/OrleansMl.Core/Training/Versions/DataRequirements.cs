using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Training.Versions;

/// <summary>Derives which data a model needs, for everything that trains or scores it.</summary>
public static class DataRequirements
{
    /// <summary>Derives the requirement of a version that records none, such as an imported one.</summary>
    /// <param name="rows">The dataset version of its lineage; null: it has none.</param>
    public static DataRequirement Derive(ModelVersionSnapshot version, DatasetManifest? rows)
    {
        var signature = TrainedColumns.SignatureOf(version);
        if (rows is null)
            return Of(version.Lineage.Dataset, time: null, signature);

        // A configuration without features may name a join as its dataset, which then is the source.
        var wasJoinedForRun = TrainedVersion.Of(version).Config?.Features.Count > 0;
        var source = wasJoinedForRun ? JoinedRows.SourceOf(rows) : rows.Id;
        return Of(source, JoinedRows.TimeOf(rows), signature);
    }

    public static DataRequirement Of(
        DatasetVersionId? source,
        string? time,
        ModelSignature signature
    ) =>
        new()
        {
            Source = source,
            Time = time,
            Inputs =
            [
                .. signature.Inputs.Select(input => new InputSource
                {
                    Input = input.Name,
                    Column = input.Column ?? input.Name,
                    Feature = input.Feature,
                }),
            ],
        };
}
