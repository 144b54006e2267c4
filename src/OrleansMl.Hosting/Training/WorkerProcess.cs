using System.Diagnostics;
using System.Globalization;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Training;

/// <summary>A started worker process, with its log tail and exit status.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private const int MaxLineLength = 1_000;
    private readonly Process _process;
    private readonly int _tailLines;
    private readonly Action<string> _onLine;
    private readonly Queue<string> _tail = new();

    private WorkerProcess(Process process, int tailLines, Action<string> onLine)
    {
        _process = process;
        _tailLines = tailLines;
        _onLine = onLine;
        Id = process.Id;
        process.OutputDataReceived += OnLine;
        process.ErrorDataReceived += OnLine;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        Exited = process.WaitForExitAsync(CancellationToken.None);
    }

    public int Id { get; }

    /// <summary>Completes once the process has exited and its output is read.</summary>
    public Task Exited { get; }

    /// <summary>Resident memory in bytes, or 0 after exit.</summary>
    public long ResidentBytes
    {
        get
        {
            try
            {
                _process.Refresh();
                return _process.HasExited ? 0 : _process.WorkingSet64;
            }
            catch (Exception e)
                when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
            {
                // The process exited between the two reads.
                return 0;
            }
        }
    }

    /// <summary>The exit code, once the process has ended.</summary>
    public int ExitCode => _process.ExitCode;

    /// <summary>A human-readable description of the exit.</summary>
    public string ExitDescription =>
        !OperatingSystem.IsWindows() && _process.ExitCode is > 128 and < 128 + 65
            ? $"was killed by signal {(_process.ExitCode - 128).ToString(CultureInfo.InvariantCulture)}"
            : $"ended with exit code {_process.ExitCode.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>The last lines of standard output and standard error, interleaved.</summary>
    public IReadOnlyList<string> LogTail
    {
        get
        {
            lock (_tail)
                return [.. _tail];
        }
    }

    /// <summary>Whether <see cref="LowerPriority"/> has lowered the process's priority.</summary>
    public bool HasLowPriority { get; private set; }

    /// <summary>Forgets the lines of an earlier job.</summary>
    public void ClearLogTail()
    {
        lock (_tail)
            _tail.Clear();
    }

    /// <summary>Lowers the process's scheduling priority, which its new threads inherit.</summary>
    public void LowerPriority()
    {
        HasLowPriority = true;
        HostPlatform.Processes.LowerPriority(_process);
    }

    /// <exception cref="InvalidOperationException">The process cannot be started.</exception>
    public static WorkerProcess Start(ProcessStartInfo start, int tailLines, Action<string> onLine)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.RedirectStandardInput = true;
        start.UseShellExecute = false;
        try
        {
            var process = Process.Start(start)
                ?? throw new InvalidOperationException($"'{start.FileName}' did not start.");
            process.StandardInput.Close();
            return new WorkerProcess(process, tailLines, onLine);
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new InvalidOperationException(
                $"The worker program '{start.FileName}' can't be started: {e.Message}. Set Workers:Path to the path of the worker's executable or .dll file.",
                e
            );
        }
    }

    /// <summary>Kills the process and its children, unless it has exited.</summary>
    public void Kill() => HostPlatform.Processes.KillTree(_process);

    /// <inheritdoc/>
    public void Dispose() => _process.Dispose();

    private void OnLine(object sender, DataReceivedEventArgs e)
    {
        if (e.Data is not { } line)
            return;
        if (line.Length > MaxLineLength)
            line = line[..MaxLineLength];
        lock (_tail)
        {
            _tail.Enqueue(line);
            while (_tail.Count > _tailLines)
                _tail.Dequeue();
        }
        _onLine(line);
    }
}
