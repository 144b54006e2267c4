using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Work;

/// <summary>The interface of <see cref="WorkClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IWorkClient
{
    /// <inheritdoc cref="WorkClient.SubmitAsync"/>
    Task<WorkSnapshot> SubmitAsync(
        string kind,
        string document,
        string? workId = null,
        int priority = 0,
        TimeSpan? keepFor = null,
        string? accelerator = null,
        int slots = 1,
        bool again = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="WorkClient.ListAsync"/>
    IAsyncEnumerable<WorkSummary> ListAsync(
        IReadOnlyCollection<WorkPhase>? phases = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="WorkClient.GetAsync"/>
    Task<WorkSnapshot> GetAsync(string work, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="WorkClient.WatchAsync"/>
    IAsyncEnumerable<WorkSnapshot> WatchAsync(
        string work,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="WorkClient.CancelAsync"/>
    Task<WorkSnapshot> CancelAsync(string work, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="WorkClient.ResumeAsync"/>
    Task<WorkSnapshot> ResumeAsync(string work, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="WorkClient.DownloadAsync"/>
    Task<long> DownloadAsync(
        string work,
        string file,
        string path,
        CancellationToken cancellationToken = default
    );
}
