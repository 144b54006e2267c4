using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Code.Groups;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Running;

/// <summary>Runs one attempt of a script or notebook on the silo of its first slot.</summary>
public sealed class CodeRunner(
    CodeSilo silo,
    KeyRing keys,
    IServiceProvider services,
    TimeProvider time
)
{
    // Even without retries, a task restarts this often after an error of the cluster, or when one of its group's workers is killed.
    private const int Restarts = 3;

    /// <summary>Prepares the folders, runs the workers within their limits, and stores their output, files and checkpoint.</summary>
    /// <exception cref="CodeFailedException">The code failed and has no retries left.</exception>
    public async Task<CodeResult> RunAsync<TDocument>(
        WorkContext<TDocument, CodeResult> work,
        ICodeProgram program,
        CancellationToken stop
    )
        where TDocument : CodeDocument
    {
        ArgumentNullException.ThrowIfNull(work);
        var logs = services.GetRequiredService<LiveLogs>();
        var log = logs.Open(work.Id, work.Attempt);
        try
        {
            TaskOwner.FromJson(work.Start.Owner!).RequireValidKey(keys, time.GetUtcNow());
            var launch = CreateLaunch(work.Start, work.Document);
            if (work.Attempt > 1)
            {
                log.Note(
                    $"Attempt {work.Attempt} starts {(launch.Checkpoint.Count > 0 ? "from the checkpoint" : "without a checkpoint")}."
                );
                await services
                    .GetRequiredService<TaskRuns>()
                    .CloseAsync(launch, TrackedRunStatus.Killed);
            }

            using var node = await services
                .GetRequiredService<CodeNodeFactory>()
                .CreateAsync(launch, program, log, stop);
            var attempt = ActivatorUtilities.CreateInstance<CodeAttempt>(
                services,
                launch,
                node,
                program,
                work.Link
            );
            var (result, exit, failure) = await attempt.RunAsync(stop);
            if (failure is null)
                return result;

            stop.ThrowIfCancellationRequested();
            if (exit.Loss is not null)
                throw new AttemptLostException(failure);
            if (exit.IsLauncherFailure)
            {
                // A daemon that is restarting would otherwise use up all attempts at once.
                if (work.Start.FailedAttempts < Restarts)
                    await Task.Delay(
                        TimeSpan.FromSeconds(1 << work.Start.FailedAttempts),
                        time,
                        stop
                    );
                throw new UnavailableException(failure);
            }

            var isWorkerKilled = launch.Slots.Count > 1 && exit.Signal is not null;
            var retries = Math.Max(work.Document.Retries, isWorkerKilled ? Restarts : 0);
            throw work.Start.FailedAttempts < retries
                ? new InvalidOperationException(failure)
                : new CodeFailedException(failure);
        }
        catch (Exception error)
            when (error
                    is not (
                        OperationCanceledException
                        or AttemptLostException
                        or CodeFailedException
                    )
                && !WorkError.IsFinal(error)
                && work.Start.FailedAttempts >= Math.Max(work.Document.Retries, Restarts)
            )
        {
            throw new CodeFailedException(
                $"The cluster could not run the code: {error.Message}",
                error
            );
        }
        finally
        {
            logs.Close(work.Id, work.Attempt);
        }
    }

    private CodeLaunch CreateLaunch(WorkStart start, CodeDocument document)
    {
        var script = document as ScriptDocument;
        var isGroup = script?.Workers is not null;
        return new CodeLaunch
        {
            Task = start.Id,
            Attempt = start.Attempt,
            Slots = start.Slots,
            Token = start.Token!,
            Environment = document.Environment,
            Code = document.Code,
            Source = document.Source,
            Entry = document.Entry,
            Arguments = script?.GetArguments() ?? [],
            Parameters = document.Parameters?.ToJsonString() ?? "{}",
            Datasets = CodeInputs.GetPinnedDatasets(document, start.MadeOf),
            SplitColumn = document.SplitColumn,
            Checkpoint =
            [
                .. start.Files.Where(file =>
                    file.Name.StartsWith(CodeFiles.Checkpoint, StringComparison.Ordinal)
                ),
            ],
            Timeout = document.Timeout,
            Memory = document.Memory,
            MasterAddress = isGroup ? silo.Address.ToString() : null,
            MasterPort = isGroup ? FindFreePort() : 0,
            IsNetworkRestricted = services
                .GetRequiredService<CodeEnvironments>()
                .IsNetworkRestricted(document.Environment),
        };
    }

    private int FindFreePort()
    {
        using var socket = new Socket(
            silo.Address.AddressFamily,
            SocketType.Stream,
            ProtocolType.Tcp
        );
        socket.Bind(new System.Net.IPEndPoint(silo.Address, 0));
        return ((System.Net.IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
