using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Client.Serving;

/// <summary>Schedules: batch scoring at the times of a cron expression.</summary>
public sealed class SchedulesClient : ISchedulesClient
{
    private const string Root = "api/v1/schedules";
    private readonly GatewayTransport _transport;

    internal SchedulesClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Creates or replaces a schedule; saving the same document again has no effect.</summary>
    /// <param name="schedule">Its name, at most 70 characters.</param>
    /// <param name="document">YAML or JSON: cron, time_zone, batch, overlap, misfire and more.</param>
    /// <param name="expected">If given, the document is saved only if this is its current revision (0: it does not exist).</param>
    /// <param name="cancellationToken">Cancels the wait; the document may have been saved.</param>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with error locations), the schedule's times or scoring job are invalid (<c>invalid_input</c>), <paramref name="expected"/> is not the current revision (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<BatchScheduleSnapshot> SetAsync(
        string schedule,
        string document,
        long? expected = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return Path(schedule)
            .With("expected", expected)
            .PutAsync<BatchScheduleSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Validates a schedule and previews its firing times, without saving it.</summary>
    /// <param name="document">YAML or JSON.</param>
    /// <param name="count">The number of firings to preview, 1 to 100.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The document, its times or its batch is invalid. Also thrown if the server does not respond.</exception>
    public Task<SchedulePreview> ValidateAsync(
        string document,
        int count = 10,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add("validate")
            .With("count", count)
            .PostAsync<SchedulePreview>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Lists schedules, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<BatchScheduleSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At(Root).ListAsync<BatchScheduleSummary>(limit, cancellationToken);

    /// <summary>Gets a schedule with its next firings and the outcomes of recent ones.</summary>
    /// <exception cref="OrleansMlException">No such schedule, or no response.</exception>
    public Task<BatchScheduleSnapshot> GetAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).GetAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>Gets a schedule's next firing times.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="count">The number of firings, 1 to 100.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such schedule, or no response.</exception>
    public Task<SchedulePreview> NextAsync(
        string schedule,
        int count = 10,
        CancellationToken cancellationToken = default
    ) =>
        Path(schedule)
            .Add("next")
            .With("count", count)
            .GetAsync<SchedulePreview>(cancellationToken);

    /// <summary>Pauses a schedule.</summary>
    /// <exception cref="OrleansMlException">No such schedule, or no response.</exception>
    public Task<BatchScheduleSnapshot> PauseAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).Add("pause").PostAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>Resumes a paused schedule; firings missed during the pause are skipped.</summary>
    /// <exception cref="OrleansMlException">No such schedule, or no response.</exception>
    public Task<BatchScheduleSnapshot> ResumeAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).Add("resume").PostAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>Fires a schedule now, regardless of its cron expression. The overlap policy still applies.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="commandId">The same ID returns the same firing. Default: a new ID, reused for all attempts.</param>
    /// <param name="cancellationToken">Cancels the wait; the schedule may have fired.</param>
    /// <exception cref="OrleansMlException">No such schedule, or no response.</exception>
    public Task<ScheduleFiring> RunAsync(
        string schedule,
        string? commandId = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(schedule)
            .Add("run")
            .With("commandId", commandId ?? CommandId.New(_transport.Options.TimeProvider))
            .PostAsync<ScheduleFiring>(cancellationToken);

    /// <summary>Deletes a schedule; its jobs continue.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task DeleteAsync(string schedule, CancellationToken cancellationToken = default)
    {
        await Path(schedule).DeleteAsync(cancellationToken);
    }

    private GatewayPath Path(string schedule) => _transport.At(Root).Add(schedule);
}
