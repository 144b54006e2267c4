using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Training;

/// <summary>Manages training runs.</summary>
public sealed partial class RunsClient : IRunsClient
{
    private readonly GatewayTransport _transport;

    internal RunsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a training run. The run is stored durably before the method returns.</summary>
    /// <param name="yaml">The training configuration as YAML.</param>
    /// <param name="runId">The run's ID. Submitting the same ID and configuration again returns the existing run. By default, the client generates an ID and reuses it when it retries the request.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the run may already have been accepted.</param>
    /// <exception cref="OrleansMlException">
    /// The YAML is invalid (<c>invalid_config</c>, with error locations), the run ID belongs to a different configuration
    /// (<c>conflict</c>), or the dataset does not exist (<c>not_found</c>). The exception is also thrown if the run queue is full
    /// (<c>overloaded</c>) or the cluster does not respond.
    /// </exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    ) => SubmitAsync(yaml, priority: 0, reuse: false, runId, cancellationToken);

    /// <summary>Submits a training run with a priority. The run is stored durably before the method returns.</summary>
    /// <param name="yaml">The training configuration as YAML.</param>
    /// <param name="priority">The scheduling priority, from -100 to 100. Work with a higher priority runs sooner.</param>
    /// <param name="reuse">Whether to return an earlier run with the same configuration and data instead of starting a new one.</param>
    /// <param name="runId">The run's ID. Submitting the same ID and configuration again returns the existing run. By default, the client generates an ID and reuses it when it retries the request.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the run may already have been accepted.</param>
    /// <exception cref="OrleansMlException">The method throws the same errors as the overload without a priority.</exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        int priority,
        bool reuse = false,
        TrainingRunId? runId = null,
        CancellationToken cancellationToken = default
    ) =>
        SubmitAsync(
            yaml,
            new RunSubmitOptions { Priority = priority, Reuse = reuse },
            runId,
            cancellationToken
        );

    /// <summary>Submits a training run with extra options, for example to run it as a sanity check. The run is stored durably before the method returns.</summary>
    /// <param name="yaml">The training configuration as YAML.</param>
    /// <param name="options">The options.</param>
    /// <param name="runId">
    /// The run's ID. Submitting the same ID and configuration again returns the existing run. If no ID is given, the client generates an ID
    /// and reuses it when it retries the request.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the run may already have been accepted.</param>
    /// <exception cref="OrleansMlException">The method throws the same errors as the overload without options.</exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        RunSubmitOptions options,
        TrainingRunId? runId,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(yaml);
        ArgumentNullException.ThrowIfNull(options);
        var id = runId?.Value ?? CommandId.New(_transport.Options.TimeProvider);
        var path = _transport
            .At("api/v1/runs")
            .With("runId", id)
            .With("priority", options.Priority == 0 ? null : options.Priority)
            .With("reuse", options.Reuse ? true : null)
            .With("sanity", options.Sanity ? true : null);
        return PostConfigurationAsync<TrainingRunSnapshot>(path, yaml, cancellationToken);
    }

    /// <summary>
    /// Validates a training configuration and fills in its defaults, without submitting a run. The result shows the columns, types, row
    /// counts, network and settings inferred from the data.
    /// </summary>
    /// <exception cref="OrleansMlException">
    /// The YAML is invalid (<c>invalid_config</c>, with error locations), the dataset does not exist (<c>not_found</c>), or the cluster did
    /// not respond.
    /// </exception>
    public Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(yaml);
        return PostConfigurationAsync<RunCheck>(
            _transport.At("api/v1/runs/check"),
            yaml,
            cancellationToken
        );
    }

    /// <summary>Generates a ready-to-train configuration for a dataset, as commented YAML.</summary>
    /// <param name="dataset">The dataset's name, optionally with a version, such as <c>iris</c> or <c>iris@3</c>.</param>
    /// <param name="targets">The columns to predict, one or more.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">
    /// A target column does not exist or can't be predicted (<c>invalid_input</c>), the dataset does not exist (<c>not_found</c>), or the
    /// cluster did not respond.
    /// </exception>
    public async Task<string> GetTemplateAsync(
        string dataset,
        IReadOnlyList<string> targets,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(targets);
        using var response = await _transport.SendAsync(
            _transport.At("api/v1/runs/template").Call(HttpMethod.Post) with
            {
                Accept = "application/yaml",
                Content = GatewayContent.Json(
                    new RunTemplateRequest { Dataset = dataset, Targets = targets }
                ),
            },
            cancellationToken
        );
        return await response.Content.ReadAsStringAsync(cancellationToken);
    }

    /// <summary>Gets a run.</summary>
    /// <exception cref="OrleansMlException">The run does not exist, or the cluster did not respond.</exception>
    public Task<TrainingRunSnapshot> GetAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => Path(run).GetAsync<TrainingRunSnapshot>(cancellationToken);

    /// <summary>Lists runs, newest first.</summary>
    /// <param name="phases">The phases (run states) to include, or an empty list to include runs in every phase.</param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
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

    /// <summary>Gets the points of a run's metric curves, ordered by step. Long curves are downsampled evenly.</summary>
    /// <param name="run">The run.</param>
    /// <param name="series">The metric series to return (<c>step</c>, <c>train</c>, <c>validation</c> or <c>test</c>), or null for all series.</param>
    /// <param name="limit">The maximum number of points, 1 to 10,000.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The run does not exist, or the cluster did not respond.</exception>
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

    /// <summary>Saves a run's curves, histograms and graph as a TensorBoard event file. Until the run ends, the file has only the curves.</summary>
    /// <param name="run">The run.</param>
    /// <param name="path">The path of the file to write. TensorBoard reads the file only if its name contains <c>tfevents</c>.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The run does not exist, or the cluster did not respond.</exception>
    public Task<long> DownloadTensorBoardAsync(
        TrainingRunId run,
        string path,
        CancellationToken cancellationToken = default
    ) => Path(run).Add("tensorboard").DownloadAsync(path, cancellationToken);

    /// <summary>
    /// Streams a run's events, starting with its current state, until the run ends. A broken connection is reopened, at another endpoint if
    /// one is available. Metric points that were missed during a disconnection arrive with the next event.
    /// </summary>
    /// <exception cref="OrleansMlException">The run does not exist, or the connection failed <see cref="OrleansMlClientOptions.MaxRetries"/> times in a row without delivering an event.</exception>
    public async IAsyncEnumerable<TrainingEvent> WatchAsync(
        TrainingRunId run,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var sequence = 0L;
        var events = ServerSentEventReader.FollowAsync(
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
    /// <returns>The run's final state.</returns>
    /// <exception cref="OrleansMlException">The method throws the same errors as <see cref="WatchAsync"/>.</exception>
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

    /// <summary>Requests cancellation of a run. Cancelling a finished run has no effect.</summary>
    /// <exception cref="OrleansMlException">The run does not exist, or the cluster did not respond.</exception>
    public Task<TrainingRunSnapshot> CancelAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => PostAsync(run, "cancel", cancellationToken);

    /// <summary>Queues a failed or cancelled run again, so that it resumes from its last checkpoint.</summary>
    /// <exception cref="OrleansMlException">The run is not in a failed or cancelled state (<c>conflict</c>), the run does not exist, or the cluster did not respond.</exception>
    public Task<TrainingRunSnapshot> ResumeAsync(
        TrainingRunId run,
        CancellationToken cancellationToken = default
    ) => PostAsync(run, "resume", cancellationToken);

    /// <inheritdoc/>
    public Task<RunPromotion> PromoteAsync(
        TrainingRunId run,
        bool checkOnly = false,
        bool always = false,
        CancellationToken cancellationToken = default
    ) =>
        Path(run)
            .Add("promote")
            .With("checkOnly", checkOnly ? true : null)
            .With("always", always ? true : null)
            .PostAsync<RunPromotion>(cancellationToken);

    /// <summary>Compares runs that were scored on the same rows.</summary>
    /// <param name="runs">The IDs of the runs to compare, 2 to 50.</param>
    /// <param name="split">The split on which to compare the runs: <c>test</c>, <c>validation</c> or <c>train</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The runs were not all scored on the same split of the same dataset version (<c>not_comparable</c>), a run does not exist, or the cluster did not respond.</exception>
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
