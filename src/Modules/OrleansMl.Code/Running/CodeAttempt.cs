using System.Text.Json;
using OrleansMl.Code.Groups;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Work;

namespace OrleansMl.Code.Running;

/// <summary>Runs an attempt's workers on all its silos, and saves what they produce. If any worker fails, all are stopped.</summary>
internal sealed class CodeAttempt(
    CodeLaunch launch,
    CodeNode node,
    ICodeProgram program,
    IWorkLink link,
    IGrainFactory grains,
    IArtifactStore store,
    TaskRuns runs,
    TimeProvider time
)
{
    private const int MaxResultsBytes = 256 << 10;
    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromMilliseconds(100);

    // Saving the log also reveals an attempt that was superseded while its silo was cut off.
    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(10);

    private readonly CheckpointWatcher _checkpoint = new(node, time);
    private int _savedLogBytes;

    private CodeLog Log => node.Session.Log;

    /// <summary>Returns the result, the exit that determined it, and a description of the failure, if any. All files are durable by then.</summary>
    public async Task<(CodeResult Result, CodeExit Exit, string? Failure)> RunAsync(
        CancellationToken stop
    )
    {
        var ends = await RunWorkersAsync(stop);
        Log.Complete();
        var exit = CodeExit.FindCause(ends.Select(end => end.Exit!));
        var described = await program.FinishAsync(node.Session, exit.ExitCode);
        var failure = exit.Loss ?? exit.Problem ?? described ?? Describe(exit);

        var result = new CodeResult
        {
            ExitCode = exit.IsLauncherFailure ? null : exit.ExitCode,
            Runs = await runs.CloseAsync(launch, StatusOf(exit)),
            Datasets = launch.Datasets,
            Environment = node.Session.Environment.Describe(),
        };
        IReadOnlyList<WorkFile> outputs = [];
        IReadOnlyList<WorkFile>? checkpoint = null;
        try
        {
            outputs = Merge([
                .. await node.StoreOutputsAsync(),
                .. ends.SelectMany(end => end.Outputs),
            ]);
            result = result with { Outputs = [.. outputs.Select(file => file.Name)] };
            checkpoint = await _checkpoint.TakeFinalAsync(succeeded: failure is null);
            result = result with { Results = await ReadResultsAsync() };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (failure is not null)
                Log.Note(error.Message);
            failure ??= error.Message;
        }

        if (exit.Loss is not null)
            Log.Note(exit.Loss);
        await PublishAsync(
            [.. outputs, .. checkpoint ?? []],
            checkpoint is null ? [CodeFiles.Outputs] : [CodeFiles.Outputs, CodeFiles.Checkpoint],
            failure is null ? null : result
        );
        return (result, exit, failure);
    }

    private async Task<WorkerUpdate[]> RunWorkersAsync(CancellationToken stop)
    {
        using var halt = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var ended = new CancellationTokenSource();
        var workers = Task.WhenAll([
            HaltOnFailureAsync(RunLocalAsync()),
            .. launch
                .GetSilos()
                .Skip(1)
                .Select(silo =>
                    HaltOnFailureAsync(
                        new RemoteWorkers(grains, silo, launch, time).RunAsync(Log, halt.Token)
                    )
                ),
        ]);
        var companions = Task.WhenAll(
            AccompanyAsync(() => SaveRegularlyAsync(ended.Token)),
            AccompanyAsync(() => program.AccompanyAsync(node.Session, workers, ended.Token))
        );

        await ((Task)workers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync();
        await companions;
        return await workers;

        async Task<WorkerUpdate> RunLocalAsync() =>
            new("", 0) { Exit = await node.RunAsync(halt.Token) };

        async Task<WorkerUpdate> HaltOnFailureAsync(Task<WorkerUpdate> running)
        {
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompletedSuccessfully || !(await running).Exit!.IsSuccess)
                await halt.CancelAsync();
            return await running;
        }

        async Task AccompanyAsync(Func<Task> companion)
        {
            try
            {
                await companion();
            }
            catch (OperationCanceledException)
            {
                // Either the workers have ended, or the task was cancelled or taken over.
                if (!ended.IsCancellationRequested)
                    await halt.CancelAsync();
            }
            catch
            {
                await halt.CancelAsync();
                throw;
            }
        }
    }

    private async Task SaveRegularlyAsync(CancellationToken ended)
    {
        var logSavedAt = time.GetTimestamp();
        string? reported = null;
        while (true)
        {
            await Task.Delay(CheckpointPeriod, time, ended);
            try
            {
                await _checkpoint.SaveIfSettledAsync(
                    files => PublishAsync(files, [CodeFiles.Checkpoint]),
                    ended
                );
                if (time.GetElapsedTime(logSavedAt) < LogPeriod)
                    continue;

                logSavedAt = time.GetTimestamp();
                await PublishAsync([], []);
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                // An outage of the store or the database must not end a long training.
                if (reported != error.Message)
                    Log.Note(
                        $"The checkpoint and output could not be saved; will retry: {error.Message}"
                    );
                reported = error.Message;
            }
        }
    }

    /// <summary>Records files in the task, together with the log so far.</summary>
    private async Task PublishAsync(
        IReadOnlyList<WorkFile> files,
        IReadOnlyList<string> replaced,
        CodeResult? failed = null
    )
    {
        using var writes = new ArtifactWriteScope();
        var log = Log.ToMemory();
        if (log.Length > _savedLogBytes)
        {
            using var content = new MemoryStream(log.ToArray());
            var stored = await store.PutAsync(content, CancellationToken.None);
            files =
            [
                .. files,
                new WorkFile
                {
                    Name = CodeFiles.LogOf(launch.Attempt),
                    Artifact = stored.Id,
                    Bytes = stored.Bytes,
                },
            ];
        }

        await link.ChangeFilesAsync(
            new WorkFileChanges(files, replaced),
            failed is null ? null : JsonSerializer.Serialize(failed, ContractsJson.Options),
            CancellationToken.None
        );
        _savedLogBytes = log.Length;
    }

    private List<WorkFile> Merge(IEnumerable<WorkFile> outputs)
    {
        var byName = outputs.GroupBy(file => file.Name).ToList();
        foreach (
            var versions in byName.Where(files =>
                files.DistinctBy(file => file.Artifact).Skip(1).Any()
            )
        )
            Log.Note(
                $"Workers on several silos wrote {versions.Key}; only the copy from the worker with the lowest rank number is kept."
            );
        return byName.ConvertAll(files => files.First());
    }

    private async Task<Dictionary<string, JsonElement>> ReadResultsAsync()
    {
        var folders = node.Session.Folders;
        if (!File.Exists(folders.ResultsFile))
            return [];

        const string Expected = "OML_RESULTS_FILE: expected a JSON object of at most 256 KiB";
        await using var file = folders.OpenRead(folders.ResultsFile);
        if (file.Length > MaxResultsBytes)
            throw new IOException(
                $"{Expected}, got {ByteSize.Format(file.Length)}. Write large results to OML_OUTPUT_DIR."
            );
        try
        {
            return await JsonSerializer.DeserializeAsync<Dictionary<string, JsonElement>>(file)
                ?? [];
        }
        catch (JsonException error)
        {
            throw new IOException(
                $"{Expected}, got invalid JSON at line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}. JSON does not allow NaN or Infinity.",
                error
            );
        }
    }

    private static TrackedRunStatus? StatusOf(CodeExit exit) =>
        exit switch
        {
            { IsSuccess: true } => null,
            { ExitCode: > 0, Signal: null, Loss: null, IsLauncherFailure: false } =>
                TrackedRunStatus.Failed,
            _ => TrackedRunStatus.Killed,
        };

    private string? Describe(CodeExit exit)
    {
        if (exit.IsSuccess)
            return null;
        if (exit.ExitCode is null)
            return "The code was stopped.";

        var isGroup = launch.Slots.Count > 1;
        var subject = isGroup ? $"Rank {exit.Rank} of {launch.Entry}" : launch.Entry;
        if (exit.Signal is { } signal)
            return $"{subject} was killed by signal {signal} (exit code {exit.ExitCode}).";

        var last = Log.FindLastLine(isGroup ? CodeNode.PrefixOf(exit.Rank) : "");
        var output = last is null ? "" : $" Last output: {last}";
        return exit.IsLauncherFailure
            ? $"The container engine ({node.Session.Environment.Launcher}) on silo {Accelerators.SiloOf(launch.Slots[exit.Rank])} failed with exit code {exit.ExitCode}.{output}"
            : $"{subject} exited with code {exit.ExitCode}.{output}";
    }
}
