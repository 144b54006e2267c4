using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Training;

/// <summary>Training runs.</summary>
public sealed partial class RunsClient
{
    private readonly GatewayTransport _transport;

    internal RunsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a run; it is durable when this returns.</summary>
    /// <param name="yaml">The configuration.</param>
    /// <param name="runId">The run's id: the same id with the same configuration is the same run. Default: a new one, kept through all tries.</param>
    /// <param name="cancellationToken">Ends the wait; the run may have been accepted.</param>
    /// <exception cref="OrleansMlException"><c>invalid_config</c> with places in the YAML, <c>conflict</c> for an id taken by another configuration, <c>not_found</c> for an unknown dataset, <c>overloaded</c> for a full queue; or no answer.</exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    ) => SubmitAsync(yaml, priority: 0, reuse: false, runId, cancellationToken);

    /// <summary>Submits a run with a priority; it is durable when this returns.</summary>
    /// <param name="yaml">The configuration.</param>
    /// <param name="priority">The higher, the sooner: -100 to 100.</param>
    /// <param name="reuse">Whether a run that trained the same configuration on the same data before is the answer, in place of another one.</param>
    /// <param name="runId">The run's id: the same id with the same configuration is the same run. Default: a new one, kept through all tries.</param>
    /// <param name="cancellationToken">Ends the wait; the run may have been accepted.</param>
    /// <exception cref="OrleansMlException">As without a priority.</exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        int priority,
        bool reuse = false,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(yaml);
        var id = runId?.Value ?? CommandId.New(_transport.Options.TimeProvider);
        var path = _transport
            .At("api/v1/runs")
            .With("runId", id)
            .With("priority", priority == 0 ? null : priority)
            .With("reuse", reuse ? true : null);
        return PostConfigurationAsync<TrainingRunSnapshot>(path, yaml, cancellationToken);
    }

    /// <summary>What a configuration would do if it were submitted: columns, types, rows, the network, and the keys that the data decide.</summary>
    /// <exception cref="OrleansMlException"><c>invalid_config</c> with places in the YAML, <c>not_found</c> for an unknown dataset; or no answer.</exception>
    public Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(yaml);
        return PostConfigurationAsync<RunCheck>(
            _transport.At("api/v1/runs/check"),
            yaml,
            cancellationToken
        );
    }

    /// <summary>A configuration that fits a dataset, YAML with comments; it trains as it is.</summary>
    /// <param name="dataset">Its name, optionally with a version: <c>iris</c>, <c>iris@3</c>.</param>
    /// <param name="targets">The columns to predict, one or more.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OrleansMlException"><c>invalid_input</c> for a column that isn't there or can't be predicted, <c>not_found</c> for an unknown dataset; or no answer.</exception>
    public async Task<string> GetTemplateAsync(
        string dataset,
        IReadOnlyList<string> targets,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(targets);
        using var answer = await _transport.SendAsync(
            _transport.At("api/v1/runs/template").Call(HttpMethod.Post) with
            {
                Accept = "application/yaml",
                Content = GatewayContent.Json(
                    new RunTemplateRequest { Dataset = dataset, Targets = targets }
                ),
            },
            cancellationToken
        );
        return await answer.Content.ReadAsStringAsync(cancellationToken);
    }

    /// <summary>A run.</summary>
    /// <exception cref="OrleansMlException">No such run, or no answer.</exception>
    public Task<TrainingRunSnapshot> GetAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => Path(run).GetAsync<TrainingRunSnapshot>(cancellationToken);

    /// <summary>Runs, newest first.</summary>
    /// <param name="phases">Only these; none means all.</param>
    /// <param name="limit">The most that come.</param>
    /// <param name="cancellationToken">Ends the list.</param>
    /// <exception cref="OrleansMlException">The cluster refused the call or gave no answer.</exception>
    public IAsyncEnumerable<TrainingRunSummary> ListAsync(
        IReadOnlyCollection<TrainingRunPhase>? phases = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    )
    {
        var path = _transport.At("api/v1/runs");
        foreach (var phase in phases ?? [])
            path.With("status", char.ToLowerInvariant($"{phase}"[0]) + $"{phase}"[1..]);
        return path.ListAsync<TrainingRunSummary>(limit, cancellationToken);
    }

    /// <summary>Metric points of a run by step, evenly thinned.</summary>
    /// <param name="run">The run.</param>
    /// <param name="series"><c>step</c>, <c>train</c>, <c>validation</c> or <c>test</c>; null means all.</param>
    /// <param name="limit">1 to 10,000.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OrleansMlException">No such run, or no answer.</exception>
    public Task<IReadOnlyList<MetricPoint>> MetricsAsync(
        TrainingRunId run,
        string? series = null,
        int limit = 1000,
        CancellationToken cancellationToken = default
    ) =>
        Path(run)
            .Add("metrics")
            .With("series", series)
            .With("limit", limit)
            .GetAsync<IReadOnlyList<MetricPoint>>(cancellationToken);

    /// <summary>
    /// A run's events: its present state first, its final state last. Connections that break are opened anew, at another
    /// endpoint where there is one; metric points missed meanwhile come with the next event.
    /// </summary>
    /// <exception cref="OrleansMlException">No such run; or the stream broke <see cref="OrleansMlClientOptions.MaxRetries"/> times on end without news.</exception>
    public async IAsyncEnumerable<TrainingEvent> WatchAsync(
        TrainingRunId run,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var sequence = 0L;
        var events = EventStream.FollowAsync(
            _transport,
            Path(run).Add("events").Get(),
            resumes: true,
            error => error.Code is OrleansMlErrorCodes.NotFound,
            cancellationToken
        );
        await foreach (var (stream, item) in events)
        {
            if (item.EventType == "update")
            {
                var update = stream.Parse<TrainingEvent>(item);
                sequence = update.Sequence;
                yield return update;
            }
            else if (item.EventType == "end")
            {
                yield return new TrainingEvent
                {
                    Sequence = sequence + 1,
                    Run = stream.Parse<TrainingRunSnapshot>(item),
                };
                yield break;
            }
        }
    }

    /// <summary>Watches a run until it has ended.</summary>
    /// <returns>Its final state.</returns>
    /// <exception cref="OrleansMlException">As <see cref="WatchAsync"/>.</exception>
    public async Task<TrainingRunSnapshot> WaitAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    )
    {
        TrainingRunSnapshot? last = null;
        await foreach (var e in WatchAsync(run, cancellationToken))
            last = e.Run;
        return last!;
    }

    /// <summary>Asks a run to stop; one that has ended stays as it is.</summary>
    /// <exception cref="OrleansMlException">No such run, or no answer.</exception>
    public Task<TrainingRunSnapshot> CancelAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => PostAsync(run, "cancel", cancellationToken);

    /// <summary>Queues a failed or cancelled run again, from its last checkpoint.</summary>
    /// <exception cref="OrleansMlException"><c>conflict</c> when the run is neither failed nor cancelled; no such run, or no answer.</exception>
    public Task<TrainingRunSnapshot> ResumeAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => PostAsync(run, "resume", cancellationToken);

    /// <summary>Runs beside each other, scored on the same rows.</summary>
    /// <param name="runs">2 to 50 runs.</param>
    /// <param name="split"><c>test</c>, <c>validation</c> or <c>train</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OrleansMlException"><c>not_comparable</c> unless all scored the same split of the same dataset version; no such run, or no answer.</exception>
    public Task<RunComparison> CompareAsync(
        IEnumerable<TrainingRunId> runs,
        string split = "test",
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/runs/compare")
            .With("ids", string.Join(',', runs))
            .With("split", split)
            .GetAsync<RunComparison>(cancellationToken);

    private Task<TrainingRunSnapshot> PostAsync(
        TrainingRunId run,
        string verb,
        CancellationToken cancellationToken
    ) => Path(run).Add(verb).PostAsync<TrainingRunSnapshot>(cancellationToken);

    private GatewayPath Path(TrainingRunId run) => _transport.At("api/v1/runs").Add(run.Value);

    // The gateway responds to a configuration with features after joining them, which can outlast the ordinary timeouts.
    // The client has no YAML parser; a false match only lengthens the timeout.
    private Task<T> PostConfigurationAsync<T>(
        GatewayPath path,
        string yaml,
        CancellationToken cancellationToken
    ) =>
        _transport.SendAsync<T>(
            path.Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Yaml(yaml),
                Transfer = FeaturesKey().IsMatch(yaml),
            },
            cancellationToken
        );

    [GeneratedRegex("""\bfeatures["']?\s*:""")]
    private static partial Regex FeaturesKey();
}
