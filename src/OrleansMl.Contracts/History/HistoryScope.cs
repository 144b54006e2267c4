namespace OrleansMl.Contracts.History;

/// <summary>The kind of resource that a <see cref="MetricHistory"/> describes, such as a silo or a model.</summary>
public enum HistoryScope
{
    /// <summary>The history contains totals over all projects that the caller may read. The history's <c>Name</c> property is empty.</summary>
    Cluster = 0,

    /// <summary>The history covers a silo's CPU, GPUs, memory and disk.</summary>
    Silo = 1,

    /// <summary>The history covers a project's requests, queued tasks, compute slots and storage.</summary>
    Project = 2,

    /// <summary>The history covers a model's requests, errors and latency, across all versions and silos.</summary>
    Model = 3,

    /// <summary>
    /// The history covers the drift and missing values of a monitored model's inputs. The history's <c>Name</c> property identifies the
    /// model.
    /// </summary>
    Inputs = 4,
}
