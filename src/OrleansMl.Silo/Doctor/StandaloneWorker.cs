using OrleansMl.Contracts;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Silo.Doctor;

/// <summary>Runs one job in a worker process, without a cluster.</summary>
internal static class StandaloneWorker
{
    /// <summary>Returns the job's outcome.</summary>
    /// <exception cref="InvalidOperationException">The worker is missing or crashed.</exception>
    /// <exception cref="InvalidDataException">The worker reported a failure.</exception>
    public static async Task<WorkerOutcome> RunAsync(
        WorkerOptions options,
        string socket,
        WorkerJob job,
        CancellationToken cancellationToken
    )
    {
        using var link = new WorkerLink(socket);
        var start = WorkerLauncher.StartInfo(options, job.Threads, "--socket", socket);
        using var process = WorkerProcess.Start(start, tailLines: 5, _ => { });
        try
        {
            await using var killing = cancellationToken.Register(process.Kill);

            // No lease can expire here, so the worker gets no pings. It still exits when the socket closes.
            var timeouts = new WorkerOptions
            {
                StartTimeoutSeconds = options.StartTimeoutSeconds,
                PingTimeoutSeconds = 2 * options.StartTimeoutSeconds,
            };
            await link.ConnectAsync(process, timeouts, cancellationToken);
            await link.Channel.SendAsync(new StartJob { Job = job }, cancellationToken);

            var last = await WorkerMessages.ReadAsync(link.Channel, null, _ => Task.CompletedTask);
            if (last is WorkerCompleted completed)
                return completed.Outcome;
            if (last is WorkerFailed { Cause: not null } rejected)
                throw new InvalidInputException(rejected.Message) { Cause = rejected.Cause };
            if (last is WorkerFailed failed)
                throw new InvalidDataException(failed.Message);

            cancellationToken.ThrowIfCancellationRequested();
            await process.Exited.WaitAsync(cancellationToken);
            throw new InvalidOperationException($"The worker process {process.ExitDescription}.");
        }
        catch (Exception e) when (e is InvalidOperationException or IOException)
        {
            throw new InvalidOperationException(
                $"{e.Message} {string.Join(' ', process.LogTail)}",
                e
            );
        }
        finally
        {
            process.Kill();
            // Windows cannot delete the scratch folder while the worker has files open.
            await process.Exited;
        }
    }
}
