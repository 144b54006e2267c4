using Microsoft.Extensions.Options;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training.Acceleration;

/// <summary>Probes an accelerator in a worker process, because a failing driver can crash or hang its caller.</summary>
internal sealed class WorkerAcceleratorProbe(IOptions<WorkerOptions> options, TimeProvider time)
    : IAcceleratorProbe
{
    /// <inheritdoc/>
    public async Task<AcceleratorProbeResult> ProbeAsync(
        string accelerator,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return new AcceleratorProbeResult(
                accelerator,
                await RunAsync(accelerator, cancellationToken)
            );
        }
        catch (InvalidOperationException e)
        {
            return new AcceleratorProbeResult(accelerator, e.Message);
        }
        catch (TimeoutException)
        {
            return new AcceleratorProbeResult(
                accelerator,
                $"The probe of '{accelerator}' did not finish within {options.Value.StartTimeoutSeconds} s (Workers:StartTimeoutSeconds)."
            );
        }
    }

    private async Task<string?> RunAsync(string accelerator, CancellationToken cancellationToken)
    {
        var start = WorkerLauncher.StartInfo(options.Value, threads: 1, "--probe", accelerator);
        using var process = WorkerProcess.Start(start, tailLines: 1, _ => { });
        try
        {
            var timeout = TimeSpan.FromSeconds(options.Value.StartTimeoutSeconds);
            await process.Exited.WaitAsync(timeout, time, cancellationToken);
        }
        finally
        {
            // The exit is not awaited: a process that is stuck in the driver can outlive SIGKILL.
            process.Kill();
        }

        var lastLine = string.Concat(process.LogTail);
        return process.ExitCode switch
        {
            WorkerProtocol.ExitDone => null,
            WorkerProtocol.ExitDeviceUnavailable when lastLine.Length > 0 => lastLine,
            _ => $"The probe of '{accelerator}' {process.ExitDescription}. {lastLine}".TrimEnd(),
        };
    }
}
