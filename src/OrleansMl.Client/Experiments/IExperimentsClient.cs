using OrleansMl.Contracts.Experiments;

namespace OrleansMl.Client.Experiments;

/// <summary>The interface of <see cref="ExperimentsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IExperimentsClient
{
    /// <inheritdoc cref="ExperimentsClient.ListAsync"/>
    IAsyncEnumerable<ExperimentSummary> ListAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ExperimentsClient.CompareRunsAsync"/>
    Task<ExperimentRunTable> CompareRunsAsync(
        ExperimentRunQuery query,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ExperimentsClient.DownloadRunsAsync"/>
    Task<long> DownloadRunsAsync(
        ExperimentRunQuery query,
        string file,
        CancellationToken cancellationToken = default
    );
}
