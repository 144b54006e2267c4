using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Writes the effective configuration for a dataset: the user's values plus all automatically chosen ones. Retraining with it on the same
/// dataset reproduces the model.
/// </summary>
public static class CompletedConfiguration
{
    /// <summary>Writes the full configuration as YAML, without the original comments.</summary>
    /// <exception cref="InvalidInputException">The configuration does not fit the dataset.</exception>
    public static string Write(TrainingConfig config, DatasetManifest dataset) =>
        Write(config, TrainingPlanner.Plan(config, dataset));

    /// <summary>Writes the full configuration from an existing plan.</summary>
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
            new DocumentParseContext(TrainingConfigLimits.Default)
        ) ?? throw new InvalidInputException("The configuration is not a valid YAML document.");
}
