namespace OrleansMl.Contracts.History;

/// <summary>What a <see cref="MetricHistory"/> describes.</summary>
public enum HistoryScope
{
    /// <summary>The sums over the projects that the caller may read. The name is empty.</summary>
    Cluster = 0,

    /// <summary>A silo's CPU, GPUs, memory and disk.</summary>
    Silo = 1,

    /// <summary>A project's requests, queue, compute slots and storage.</summary>
    Project = 2,

    /// <summary>A model's requests, errors and latency, over all versions and silos.</summary>
    Model = 3,

    /// <summary>The drift and missing values of a monitored model's inputs. The name is the model's.</summary>
    Inputs = 4,
}
