using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Training;

/// <summary>The interface of <see cref="RunsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IRunsClient
{
    /// <inheritdoc cref="RunsClient.SubmitAsync(string, TrainingRunId?, CancellationToken)"/>
    Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.SubmitAsync(string, int, bool, TrainingRunId?, CancellationToken)"/>
    Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        int priority,
        bool reuse = false,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.SubmitAsync(string, RunSubmitOptions, TrainingRunId?, CancellationToken)"/>
    Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        RunSubmitOptions options,
        TrainingRunId? runId,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.DownloadTensorBoardAsync"/>
    Task<long> DownloadTensorBoardAsync(
        TrainingRunId run,
        string path,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.CheckAsync"/>
    Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RunsClient.GetTemplateAsync"/>
    Task<string> GetTemplateAsync(
        string dataset,
        IReadOnlyList<string> targets,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.GetAsync"/>
    Task<TrainingRunSnapshot> GetAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.ListAsync"/>
    IAsyncEnumerable<TrainingRunSummary> ListAsync(
        IReadOnlyCollection<TrainingRunPhase>? phases = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.MetricsAsync"/>
    Task<IReadOnlyList<MetricPoint>> MetricsAsync(
        TrainingRunId run,
        string? series = null,
        int limit = 1000,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.WatchAsync"/>
    IAsyncEnumerable<TrainingEvent> WatchAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.WaitAsync"/>
    Task<TrainingRunSnapshot> WaitAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.CancelAsync"/>
    Task<TrainingRunSnapshot> CancelAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.ResumeAsync"/>
    Task<TrainingRunSnapshot> ResumeAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunsClient.CompareAsync"/>
    Task<RunComparison> CompareAsync(
        IEnumerable<TrainingRunId> runs,
        string split = "test",
        CancellationToken cancellationToken = default
    );

    /// <summary>Promotes the version of a finished run with a <c>row_class</c>, unless it is clearly worse. Repeat the call while its state is <c>running</c>.</summary>
    /// <param name="run">The run.</param>
    /// <param name="checkOnly">Whether to stop before the alias moves.</param>
    /// <param name="always">Whether to skip the comparison.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The run has not succeeded (<c>conflict</c>), it or its version does not exist (<c>not_found</c>), or the cluster did not respond.</exception>
    Task<RunPromotion> PromoteAsync(
        TrainingRunId run,
        bool checkOnly = false,
        bool always = false,
        CancellationToken cancellationToken = default
    );
}
