using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Writes out what a configuration amounts to on a dataset: what its author wrote, and beside it every key that was left
/// open and the data decided. Trained again on the same dataset, it gives the same model.
/// </summary>
public static class CompletedConfiguration
{
    /// <summary>The whole configuration, YAML; comments of the original are not in it.</summary>
    /// <exception cref="InvalidInputException">The configuration does not fit the dataset.</exception>
    public static string Write(TrainingConfig config, DatasetManifest dataset) =>
        Write(config, TrainingPlanner.Plan(config, dataset));

    /// <summary>The same, of a configuration that was planned.</summary>
    public static string Write(TrainingConfig config, TrainingPlan plan)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(plan);
        var root = Read(config.Source);
        foreach (var key in plan.Chosen)
            root = DocumentWriter.Put(root, key.Path, Read(key.Value));
        return DocumentWriter.Write((MappingNode)root);
    }

    private static DocumentNode Read(string yaml) =>
        DocumentReader.Read(
            yaml,
            TrainingConfigLimits.Default,
            new DocumentReading(TrainingConfigLimits.Default)
        ) ?? throw new InvalidInputException("The configuration is not a valid YAML document.");
}
