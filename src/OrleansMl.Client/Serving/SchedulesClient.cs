using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Client.Serving;

/// <summary>Manages schedules, which run batch scoring at the times that a cron expression specifies.</summary>
public sealed class SchedulesClient : ISchedulesClient
{
    private const string Root = "api/v1/schedules";
    private readonly GatewayTransport _transport;

    internal SchedulesClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Creates or replaces a schedule. Saving the same document again has no effect.</summary>
    /// <param name="schedule">The schedule's name, at most 70 characters.</param>
    /// <param name="document">The schedule's definition as YAML or JSON, with keys such as <c>cron</c>, <c>time_zone</c>, <c>batch</c>, <c>overlap</c> and <c>misfire</c>.</param>
    /// <param name="expected">
    /// Guards against concurrent edits: the save succeeds only if the schedule is still at this revision. Pass null to skip the check. Pass
    /// 0 to require that the schedule does not exist yet.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the document may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with error locations), or it specifies invalid run times or an invalid scoring job
    /// (<c>invalid_input</c>). The exception is also thrown if <paramref name="expected"/> is not the current revision (<c>conflict</c>) or
    /// the cluster does not respond.
    /// </exception>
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

    /// <summary>Validates a schedule and previews the times at which it would run, without saving the schedule.</summary>
    /// <param name="document">The schedule's definition as YAML or JSON.</param>
    /// <param name="count">The number of run times to preview, 1 to 100.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The schedule or its scoring job is invalid, or the cluster did not respond.</exception>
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

    /// <summary>Gets a schedule with its next run times and the outcomes of its recent runs.</summary>
    /// <exception cref="OrleansMlException">The schedule does not exist, or the cluster did not respond.</exception>
    public Task<BatchScheduleSnapshot> GetAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).GetAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>Gets the next times at which a schedule runs.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="count">The number of run times to return, 1 to 100.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The schedule does not exist, or the cluster did not respond.</exception>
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
    /// <exception cref="OrleansMlException">The schedule does not exist, or the cluster did not respond.</exception>
    public Task<BatchScheduleSnapshot> PauseAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).Add("pause").PostAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>Resumes a paused schedule. Runs that were due during the pause are skipped.</summary>
    /// <exception cref="OrleansMlException">The schedule does not exist, or the cluster did not respond.</exception>
    public Task<BatchScheduleSnapshot> ResumeAsync(
        string schedule,
        CancellationToken cancellationToken = default
    ) => Path(schedule).Add("resume").PostAsync<BatchScheduleSnapshot>(cancellationToken);

    /// <summary>
    /// Runs a schedule now, regardless of its cron expression. If the schedule's previous job is still running, the schedule's overlap
    /// policy decides what happens.
    /// </summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="commandId">
    /// An ID that makes the call idempotent. A second call with the same ID returns the original run. By default, the client generates an ID and reuses it when it retries
    /// the request.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the schedule may already have run.</param>
    /// <exception cref="OrleansMlException">The schedule does not exist, or the cluster did not respond.</exception>
    public Task<ScheduleFiring> RunAsync(
        string schedule,
        string? commandId = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(schedule)
            .Add("run")
            .With("commandId", commandId ?? CommandId.New(_transport.Options.TimeProvider))
            .PostAsync<ScheduleFiring>(cancellationToken);

    /// <summary>Deletes a schedule. Jobs that the schedule has already started continue.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task DeleteAsync(string schedule, CancellationToken cancellationToken = default)
    {
        await Path(schedule).DeleteAsync(cancellationToken);
    }

    private GatewayPath Path(string schedule) => _transport.At(Root).Add(schedule);
}
