using System.Diagnostics;
using System.Text;

namespace OrleansMl.Code.Processes;

/// <summary>A worker's process, which cannot outlive this object or the silo.</summary>
internal sealed class SupervisedProcess : IDisposable
{
    // The watchdog reads a pipe that only the silo holds open. Each line is a signal and its targets. When the pipe closes, even
    // because the silo was killed, the watchdog kills all that is left. The command reaches the shell only as "$@".
    // An engine's client does not get the tag, because it would pass it to helpers that other containers share. Removing a container
    // is retried, because Podman keeps one whose network another container still uses. The output stays open until then, so that
    // the silo waits for the removal. Podman fails in a working directory that has been deleted.
    private const string Supervisor = """
        tag=$1 container=$2; shift 2
        exec 3<&0 </dev/null 2>&1
        (
            cd /
            while read -r targets; do kill $targets; done <&3
            [ -z "$container" ] || for pause in 1 1 2 4 8 0; do
                "$1" rm --force --volumes "$container" && break; sleep $pause
            done
            exec 4>&-
            for round in 1 2; do
                for file in $(grep -lsxz "OML_PROCESS_TAG=$tag" /proc/[0-9]*/environ); do
                    id=${file#/proc/}; kill -KILL "${id%/environ}"
                done
            done
            kill -KILL 0
        ) 4>&1 >/dev/null 2>&1 &
        exec 3<&-
        { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
        [ -n "$container" ] || export OML_PROCESS_TAG=$tag
        nice -n 10 "$@"
        """;

    private const int MaxKillRounds = 100;
    private static readonly TimeSpan KillPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(5);

    private readonly Process _process;
    private readonly StreamWriter _watchdog;
    private readonly Task _output;

    /// <summary>Starts a command, and passes its standard output and error to a callback.</summary>
    public SupervisedProcess(ProcessCommand command, Func<TextReader, Task> readOutput)
    {
        var start = new ProcessStartInfo(
            "/usr/bin/env",
            [
                "setsid",
                "/bin/sh",
                "-c",
                Supervisor,
                "oml",
                command.Tag,
                command.Container ?? "",
                .. command.Arguments,
            ]
        )
        {
            WorkingDirectory = command.Directory,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            StandardOutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        };
        command.SetVariables(start);

        _process = Process.Start(start)!;
        _watchdog = _process.StandardInput;
        Tree = new ProcessTree(_process.Id, command.Tag, command.Container is not null);
        Exited = _process.WaitForExitAsync();
        _output = readOutput(_process.StandardOutput);
    }

    public ProcessTree Tree { get; }

    /// <summary>Completes when the command has ended. Processes that it started may still run.</summary>
    public Task Exited { get; }

    /// <summary>The exit code, or 128 plus the number of the signal that killed the command.</summary>
    public int ExitCode => _process.ExitCode;

    /// <summary>Sends SIGTERM to each of the worker's processes once. A second one would interrupt a handler that is saving a checkpoint.</summary>
    public void Terminate() => Signal("TERM", Tree.FindSignalTargets());

    /// <summary>Kills all of the worker's processes, and waits for the end of their output.</summary>
    public async Task KillAsync(TimeProvider time)
    {
        for (var round = 0; round < MaxKillRounds && Tree.Scan() is { Count: > 0 } living; round++)
        {
            Signal("KILL", living);
            await Task.Delay(KillPause, time);
        }

        ReleaseWatchdog();
        await Task.WhenAll(Exited, _output)
            .WaitAsync(OutputTimeout, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        ReleaseWatchdog();
        _process.Dispose();
    }

    private void Signal(string signal, List<ProcessTree.Status> targets)
    {
        if (targets.Count == 0)
            return;

        try
        {
            _watchdog.WriteLine(
                $"-{signal} {string.Join(' ', targets.Select(target => target.Id))}"
            );
        }
        catch (IOException)
        {
            // The code has killed the watchdog.
            targets.ForEach(target => Kill(target.Id));
        }
    }

    private static void Kill(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
        }
        catch (Exception error)
            when (error is ArgumentException or System.ComponentModel.Win32Exception)
        {
            // The process has ended, or belongs to another user.
        }
    }

    private void ReleaseWatchdog()
    {
        try
        {
            _watchdog.Dispose();
        }
        catch (IOException)
        {
            // The watchdog has ended already.
        }
    }
}
