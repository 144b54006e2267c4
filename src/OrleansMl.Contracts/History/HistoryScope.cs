namespace OrleansMl.Contracts.History;

/// <summary>The kind of subject whose metrics a <see cref="MetricHistory"/> contains, such as a silo or a model.</summary>
public enum HistoryScope
{
    /// <summary>The history contains totals over all projects that the caller may read. A history with this scope has an empty name.</summary>
    Cluster = 0,

    /// <summary>The history covers a silo's CPU, GPUs, memory and disk.</summary>
    Silo = 1,

    /// <summary>The history covers a project's requests, queued tasks, compute slots and storage.</summary>
    Project = 2,

    /// <summary>The history covers a model's requests, errors and latency, across all versions and silos.</summary>
    Model = 3,

    /// <summary>The history covers the drift and missing values of a monitored model's inputs. A history with this scope has the model's name.</summary>
    Inputs = 4,
}
