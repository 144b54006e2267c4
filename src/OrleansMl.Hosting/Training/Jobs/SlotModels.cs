using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Hosting.Training.Jobs;

/// <summary>The silo's side of a <see cref="BatchScoringJob"/>. Each batch goes to the worker as a file, which returns with the outputs.</summary>
internal sealed class SlotModels : ISlotModels
{
    private readonly SupervisorServices _services;
    private readonly CancellationTokenSource _kill;
    private readonly SlotSession _session;
    private readonly Dictionary<ModelVersionId, ScoringModel> _models = [];
    private readonly TaskCompletionSource<WorkerChannel> _loaded = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly ConcurrentDictionary<string, TaskCompletionSource<BatchScored>> _pending =
        new();
    private readonly ConcurrentDictionary<string, bool> _warnings = new();
    private Task _worker = Task.CompletedTask;
    private long _batches;

    /// <inheritdoc cref="SlotSession(SupervisorServices, string, string, int, CancellationToken)"/>
    public SlotModels(
        SupervisorServices services,
        string slot,
        string task,
        int attempt,
        CancellationToken stop
    )
    {
        _services = services;
        Slot = slot;
        _kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _session = new SlotSession(services, slot, task, attempt, _kill.Token);
    }

    /// <inheritdoc/>
    public string Slot { get; }

    /// <inheritdoc/>
    public int Concurrency { get; private set; } = 1;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings => [.. _warnings.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Starts the worker, and waits until it has loaded the versions.</summary>
    public async Task StartAsync(IReadOnlyList<ModelVersionSnapshot> versions)
    {
        foreach (var version in versions)
            _models[version.Id] = new(
                version.Id,
                await _session.Files.FetchAsync(version.Onnx),
                version.Signature
            );

        _worker = _session.RunAsync(
            new BatchScoringJob { Models = [.. _models.Values] },
            receive: ReceiveAsync
        );
        await await Task.WhenAny(_loaded.Task, _worker);
    }

    /// <inheritdoc/>
    public bool Contains(ModelVersionId version) => _models.ContainsKey(version);

    /// <inheritdoc/>
    public ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var signature = _models[version].Signature;
        var inputs = TensorValidation.Check(version, signature, request);
        var path = Path.Combine(_session.Scratch, $"batch-{Interlocked.Increment(ref _batches)}");
        await File.WriteAllBytesAsync(path, TensorFile.Write(inputs), cancellationToken);

        var scored = await ScoreAsync(new BatchRequested(version, path), cancellationToken);
        var outputs = scored.Rejection is null
            ? TensorFile.Read(await File.ReadAllBytesAsync(path, cancellationToken))
            : [];
        File.Delete(path);

        if (scored.Rejection is { } rejection)
            throw new InvalidInputException(rejection);
        if (ClassScores.FindNaN(signature, outputs) is { } problem)
            throw new InvalidInputException($"model {version}: {problem}");
        return new InferenceResponse
        {
            Model = version.Name,
            Version = version.Version,
            Outputs = outputs,
        };
    }

    public async ValueTask DisposeAsync()
    {
        // An idle worker ends its job and can take another. One that owes a batch may be stuck, and is killed.
        if (_loaded.Task.IsCompleted && _pending.IsEmpty)
            await EndAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await _kill.CancelAsync();
        await _worker.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _session.Dispose();
        _kill.Dispose();
    }

    private async Task EndAsync()
    {
        await (await _loaded.Task).SendAsync(new ScoringEnded(), _kill.Token);
        await _worker.WaitAsync(
            TimeSpan.FromSeconds(_services.Options.StopTimeoutSeconds),
            _services.Time,
            _kill.Token
        );
    }

    private async Task<BatchScored> ScoreAsync(
        BatchRequested batch,
        CancellationToken cancellationToken
    )
    {
        var reply = new TaskCompletionSource<BatchScored>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        _pending[batch.Path] = reply;
        try
        {
            await (await _loaded.Task).SendAsync(batch, cancellationToken);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The worker has ended, and its task gives the reason.
        }

        try
        {
            // The worker's idle threads count as activity, so the supervisor would not notice a batch that is stuck.
            var timeout = TimeSpan.FromSeconds(_services.Options.StallTimeoutSeconds);
            await await Task.WhenAny(reply.Task, _worker)
                .WaitAsync(timeout, _services.Time, cancellationToken);
        }
        catch (InvalidInputException error)
        {
            // Callers take this type for a rejected row, and would leave the remaining rows without predictions.
            throw new InvalidOperationException(error.Message, error);
        }
        catch (TimeoutException error)
        {
            throw new TimeoutException(
                $"The worker on {Slot} did not score a batch within {_services.Options.StallTimeoutSeconds} s (Workers:StallTimeoutSeconds).",
                error
            );
        }

        return reply.Task.IsCompleted
            ? await reply.Task
            : throw new InvalidOperationException(
                $"The worker on {Slot} ended before it scored all batches."
            );
    }

    private Task ReceiveAsync(JobMessage message, WorkerChannel channel)
    {
        switch (message)
        {
            case ModelsLoaded loaded:
                // One more, so that the next batch is read while all threads are busy.
                Concurrency = loaded.Threads + 1;
                _loaded.SetResult(channel);
                break;
            case BatchScored scored when _pending.TryRemove(scored.Path, out var reply):
                if (scored.Warning is { } warning)
                    _warnings[warning] = true;
                reply.SetResult(scored);
                break;
        }
        return Task.CompletedTask;
    }
}
