using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>The feature view in which the versions of a task look up their inputs.</summary>
/// <param name="Reference">The view's name, with a version if the configuration names one.</param>
/// <param name="Path">The key of the configuration that pins the view's version.</param>
/// <param name="Features">The features that versions read.</param>
internal sealed record TaskView(string Reference, string Path, IReadOnlyList<string> Features)
{
    /// <summary>Writes the view's definition for a dataset; null if the view is the user's own.</summary>
    public Func<DatasetManifest, string>? Define { get; init; }

    /// <summary>The topic of that definition, which is created if necessary.</summary>
    public string? Topic { get; init; }

    public string Name => Reference.Split('@')[0];

    /// <summary>Lists the resources that a submission reads and writes for the view.</summary>
    public IEnumerable<ResourceUse> GetUses(TrainingConfig config)
    {
        yield return Define is null
            ? ResourceUse.Read(ResourceKind.FeatureView, Name)
            : ResourceUse.Store(ResourceKind.FeatureView, Name);

        if (Topic is null)
            yield break;

        yield return ResourceUse.Store(ResourceKind.Topic, Topic);
        yield return ResourceUse.Store(ResourceKind.Dataset, config.Dataset.Name);
    }

    /// <summary>Returns the YAML of a configuration that names a version of the view.</summary>
    public string Pin(TrainingConfig config, int version)
    {
        var pinned = $"{Name}@{version}";
        if (pinned == Reference)
            return config.Source;

        var limits = TrainingConfigLimits.Default;
        var root = DocumentReader.Read(config.Source, limits, new DocumentParseContext(limits))!;
        return DocumentWriter.Write(
            (MappingNode)DocumentWriter.Put(root, Path, new ScalarNode(1, 1, pinned, false))
        );
    }
}
