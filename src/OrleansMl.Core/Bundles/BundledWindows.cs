using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Bundles;

/// <summary>The source of a view with a model's own window features, without its events.</summary>
/// <param name="Schema">The columns of the history.</param>
/// <param name="Topic">The settings of the topic with the predicted rows.</param>
public sealed record BundledWindows(IReadOnlyList<DatasetColumn> Schema, TopicSpec Topic);
