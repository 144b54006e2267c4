using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using OrleansMl.Platform;

namespace OrleansMl.Cli.Operations;

/// <summary><c>oml down</c>: gracefully stops the silo that uses a data folder.</summary>
internal static class DownCommand
{
    public static Command Build()
    {
        var command = new Command(
            "down",
            "Stop a local silo, identified by its data folder. Its training runs save checkpoints, from which the cluster resumes them."
        );
        var data = command.Option<string>(
            "--data DIR",
            "The silo's data folder.",
            otherwise: "oml-data"
        );
        command.Examples("oml down", "oml down --data /var/lib/oml");
        return command.Runs(session => RunAsync(session, session.Get(data)));
    }

    private static async Task<int> RunAsync(CliSession session, string data)
    {
        var record = SiloRecord.Read(data);
        using var silo = Find(record.ProcessId, data);
        if (silo is not null)
        {
            HostPlatform.Processes.RequestStop(silo);
            await silo.WaitForExitAsync(session.Stopping);
        }
        session.Result(
            new
            {
                record.Name,
                record.ProcessId,
                wasRunning = silo is not null,
            },
            silo is null
                ? $"silo {record.Name} was not running"
                : $"silo {record.Name} (process {record.ProcessId}) has stopped"
        );
        return ExitCodes.Done;
    }

    /// <summary>Returns the silo process with this ID, or null if it has ended.</summary>
    internal static Process? Find(int id, string data)
    {
        try
        {
            var process = Process.GetProcessById(id);
            // Process IDs are reused, so avoid signaling an unrelated program.
            if (IsSilo(process, data))
                return process;
            process.Dispose();
            return null;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            // No such process: the silo has exited.
            return null;
        }
    }

    private static bool IsSilo(Process process, string data)
    {
        var commandLine = $"/proc/{process.Id}/cmdline";
        if (HostPlatform.HasLinuxFacilities && File.Exists(commandLine))
            return File.ReadAllText(commandLine)
                .Contains("OrleansMl.Silo", StringComparison.Ordinal);

        try
        {
            // A process that reuses the ID has started after the silo wrote its record.
            return process.ProcessName is "dotnet" or "OrleansMl.Silo"
                && process.StartTime.ToUniversalTime()
                    <= File.GetLastWriteTimeUtc(Path.Combine(data, SiloRecord.FileName));
        }
        catch (Win32Exception e)
        {
            throw new IOException(
                $"Process {process.Id} cannot be inspected: {e.Message} Run this command as the silo's user.",
                e
            );
        }
    }
}
