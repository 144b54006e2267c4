using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Client.Serving;

/// <summary>The interface of <see cref="JobsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IJobsClient
{
    /// <inheritdoc cref="JobsClient.SubmitAsync"/>
    Task<InferenceJobSnapshot> SubmitAsync(
        string document,
        string? jobId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.SubmitRequestAsync"/>
    Task<InferenceJobSnapshot> SubmitRequestAsync(
        string model,
        ReadOnlyMemory<byte> request,
        string? reference = null,
        TimeSpan? keepFor = null,
        string? jobId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.ListAsync"/>
    IAsyncEnumerable<InferenceJobSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.GetAsync"/>
    Task<InferenceJobSnapshot> GetAsync(string job, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="JobsClient.WatchAsync"/>
    IAsyncEnumerable<InferenceJobSnapshot> WatchAsync(
        string job,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.CancelAsync"/>
    Task<InferenceJobSnapshot> CancelAsync(
        string job,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.SaveResultAsync"/>
    Task<long> SaveResultAsync(
        string job,
        string path,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="JobsClient.DownloadPartAsync"/>
    Task<long> DownloadPartAsync(
        string job,
        int part,
        string path,
        CancellationToken cancellationToken = default
    );
}
