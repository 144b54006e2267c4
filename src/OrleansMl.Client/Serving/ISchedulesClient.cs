using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Client.Serving;

/// <summary>The interface of <see cref="SchedulesClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface ISchedulesClient
{
    /// <inheritdoc cref="SchedulesClient.SetAsync"/>
    Task<BatchScheduleSnapshot> SetAsync(
        string schedule,
        string document,
        long? expected = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.ValidateAsync"/>
    Task<SchedulePreview> ValidateAsync(
        string document,
        int count = 10,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.ListAsync"/>
    IAsyncEnumerable<BatchScheduleSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.GetAsync"/>
    Task<BatchScheduleSnapshot> GetAsync(
        string schedule,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.NextAsync"/>
    Task<SchedulePreview> NextAsync(
        string schedule,
        int count = 10,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.PauseAsync"/>
    Task<BatchScheduleSnapshot> PauseAsync(
        string schedule,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.ResumeAsync"/>
    Task<BatchScheduleSnapshot> ResumeAsync(
        string schedule,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.RunAsync"/>
    Task<ScheduleFiring> RunAsync(
        string schedule,
        string? commandId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SchedulesClient.DeleteAsync"/>
    Task DeleteAsync(string schedule, CancellationToken cancellationToken = default);
}
