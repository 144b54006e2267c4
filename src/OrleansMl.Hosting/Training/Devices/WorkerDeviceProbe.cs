using Microsoft.Extensions.Options;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training.Devices;

/// <summary>Probes a device in a worker process, because a failing driver can crash or hang its caller.</summary>
internal sealed class WorkerDeviceProbe(IOptions<WorkerOptions> options, TimeProvider time)
    : IDeviceProbe
{
    /// <inheritdoc/>
    public async Task<DeviceProbeResult> ProbeAsync(
        string device,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return new DeviceProbeResult(device, await RunAsync(device, cancellationToken));
        }
        catch (InvalidOperationException e)
        {
            return new DeviceProbeResult(device, e.Message);
        }
        catch (TimeoutException)
        {
            return new DeviceProbeResult(
                device,
                $"The probe of '{device}' did not finish within {options.Value.StartTimeoutSeconds} s (Workers:StartTimeoutSeconds)."
            );
        }
    }

    private async Task<string?> RunAsync(string device, CancellationToken cancellationToken)
    {
        var start = WorkerLauncher.StartInfo(options.Value, threads: 1, "--probe", device);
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
            _ => $"The probe of '{device}' {process.ExitDescription}. {lastLine}".TrimEnd(),
        };
    }
}
