using System.Text;
using OrleansMl.Code.Network;
using OrleansMl.Code.Processes;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;
using OrleansMl.Core.Operations;

namespace OrleansMl.Code.Running;

/// <summary>The workers of one attempt on this silo. They share their folders, which are deleted on disposal.</summary>
internal sealed class CodeNode(
    CodeSession session,
    IReadOnlyDictionary<int, ProcessCommand> commands,
    bool showsRanks,
    CodeLimits limits,
    CodeWorkspace workspace,
    TimeProvider time
) : IDisposable
{
    private const int BufferLength = 8_192;
    private const int MaxFilesNamed = 3;
    private const int ChecksPerDiskCheck = 5;
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    private IReadOnlyList<(int Rank, SupervisedProcess Process)> _workers = [];
    private bool _isOverDiskLimit;
    private volatile bool _isStopping;

    public CodeSession Session => session;

    public required FolderStore Files { get; init; }

    /// <summary>The workers' network, which this object disposes; null if they use the machine's.</summary>
    public RestrictedNetwork? Network { get; init; }

    /// <summary>Whether every worker exited with code 0. After any other exit, a file may be incomplete.</summary>
    public bool HasExitedCleanly { get; private set; }

    /// <summary>Whether a worker has failed or the workers are being stopped, which can leave files incomplete.</summary>
    public bool IsEnding =>
        _isStopping
        // An exit is reported with a delay, during which the worker's files already look closed.
        || _workers.Any(worker =>
            !worker.Process.Exited.IsCompleted && worker.Process.Tree.Scan().Count == 0
        )
        || FindFailure() is not null;

    /// <summary>Returns the prefix of a worker's lines in the output of a group.</summary>
    public static string PrefixOf(int rank) => $"[rank {rank}] ";

    /// <summary>Runs the workers until all succeed, one fails, a limit is exceeded or the caller stops them. No process is left afterwards.</summary>
    public async Task<CodeExit> RunAsync(CancellationToken stop)
    {
        var codeFiles = ListWorkingDirectory();
        CodeExit exit;
        try
        {
            foreach (var (rank, command) in commands)
                _workers =
                [
                    .. _workers,
                    (rank, new SupervisedProcess(command, output => CopyAsync(output, rank))),
                ];
            exit = await ExplainAsync(await WatchAsync(stop));
            if (exit.IsSuccess && Network is not null)
                await Network.DrainAsync();
        }
        finally
        {
            _isStopping = true;
            await Task.WhenAll(_workers.Select(worker => worker.Process.KillAsync(time)));
            session.Log.Complete();
        }

        if (
            ListWorkingDirectory().Except(codeFiles).Take(MaxFilesNamed).ToList() is
            { Count: > 0 } written
        )
            session.Log.Note(
                $"Files in the working directory, such as {string.Join(", ", written.Select(file => file.Path))}, are not kept. Write them to OML_OUTPUT_DIR."
            );

        var excess = limits.CheckDisk(session.Folders);
        _isOverDiskLimit |= excess is not null;
        HasExitedCleanly =
            !_isOverDiskLimit && _workers.All(worker => ExitOf(worker) is { ExitCode: 0 });
        return exit with { Problem = exit.Problem ?? excess };
    }

    /// <summary>Lists the files in the checkpoint folder that a worker has open for writing.</summary>
    public List<string> FindOpenCheckpointFiles() =>
        [
            .. _workers.SelectMany(worker =>
                worker.Process.Tree.FindOpenForWriting(session.Folders.Checkpoint)
            ),
        ];

    /// <summary>Stores the output folder's files.</summary>
    /// <exception cref="IOException">The folder has too many files, or one cannot be read or stored.</exception>
    public async Task<IReadOnlyList<WorkFile>> StoreOutputsAsync()
    {
        if (_isOverDiskLimit)
            return [];

        var folder = session.Folders.Outputs;
        return (
            await Files.StoreAsync(
                folder,
                Files.List(folder),
                CodeFiles.Outputs,
                isUnchanged: null,
                CancellationToken.None
            )
        )!;
    }

    public void Dispose()
    {
        foreach (var worker in _workers)
            worker.Process.Dispose();
        Network?.Dispose();
        workspace.Delete(session.Folders.Root);
    }

    /// <summary>Lists the code folder's files by relative path, without caches and hidden files.</summary>
    private List<AttemptFile> ListWorkingDirectory()
    {
        var folder = session.Folders.Code;
        try
        {
            return
            [
                .. CodeFolders
                    .List(folder)
                    .Select(file => file with { Path = Path.GetRelativePath(folder, file.Path) })
                    .Where(file =>
                        !file.Path.Split('/').Any(name => name is "__pycache__" or ['.', ..])
                    )
                    .Take(2 * CodeArchive.MaxFiles),
            ];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private async Task<CodeExit> WatchAsync(CancellationToken stop)
    {
        var startedAt = time.GetTimestamp();
        for (var check = 1; ; check++)
        {
            var running = _workers
                .Select(worker => worker.Process.Exited)
                .Where(exited => !exited.IsCompleted)
                .ToList();
            // Cancellation is handled below, because the workers must be terminated first.
            if (running.Count > 0 && FindFailure() is null)
                await (
                    (Task)TimedWait.ForAnyAsync(running, CheckPeriod, time, stop)
                ).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            if (_workers.All(worker => ExitOf(worker) is { ExitCode: 0 }))
                return new CodeExit { ExitCode = 0 };

            var timeout = limits.CheckTime(time.GetElapsedTime(startedAt));
            var failure = Network?.Failure is { } broken
                ? new CodeExit { Problem = broken, IsLauncherFailure = true }
                : FindFailure();
            if (failure is not null || timeout is not null || stop.IsCancellationRequested)
            {
                await TerminateAsync();
                return failure ?? new CodeExit { Problem = timeout };
            }

            if (CheckResources(check % ChecksPerDiskCheck == 0) is { } problem)
                return new CodeExit { Problem = problem };
        }
    }

    /// <summary>Distinguishes a failure of the container engine, and a kill by the container's memory limit, from the code's own failure.</summary>
    private async Task<CodeExit> ExplainAsync(CodeExit exit)
    {
        if (exit.ExitCode is not (> 0 and var code) || commands[exit.Rank].Container is null)
            return exit;

        var (hasEngineFailed, isOutOfMemory) = await ContainerEngine.InspectAsync(
            commands[exit.Rank],
            code,
            time
        );
        return isOutOfMemory
            ? new CodeExit { Problem = limits.DescribeMemoryKill(" by the kernel") }
            : exit with
            {
                IsLauncherFailure = hasEngineFailed,
            };
    }

    private string? CheckResources(bool includeDisk)
    {
        if (includeDisk && limits.CheckDisk(session.Folders) is { } excess)
        {
            _isOverDiskLimit = true;
            return excess;
        }

        return _workers
            .Select(worker => limits.CheckProcesses(worker.Process.Tree))
            .FirstOrDefault(problem => problem is not null);
    }

    private CodeExit? FindFailure() =>
        _workers.Select(ExitOf).OfType<CodeExit>().Where(exit => exit.ExitCode != 0).ToList()
            is { Count: > 0 } failures
            ? CodeExit.FindCause(failures)
            : null;

    private static CodeExit? ExitOf((int Rank, SupervisedProcess Process) worker) =>
        worker.Process.Exited.IsCompleted
            ? new CodeExit { ExitCode = worker.Process.ExitCode, Rank = worker.Rank }
            : null;

    private async Task TerminateAsync()
    {
        _isStopping = true;
        var running = _workers
            .Select(worker => worker.Process)
            .Where(process => !process.Exited.IsCompleted)
            .ToList();
        running.ForEach(process => process.Terminate());
        await Task.WhenAll(running.Select(process => process.Exited))
            .WaitAsync(GracePeriod, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Copies a worker's output to the log. In a group, it copies complete lines, so that those of different workers do not mix.</summary>
    private async Task CopyAsync(TextReader output, int rank)
    {
        var buffer = new char[BufferLength];
        var line = new StringBuilder();
        while (await output.ReadAsync(buffer) is > 0 and var length)
        {
            if (!showsRanks)
            {
                session.Log.Write(new string(buffer, 0, length));
                continue;
            }

            foreach (var character in buffer.AsSpan(0, length))
            {
                line.Append(character);
                if (
                    character is '\n' or '\r'
                    || (line.Length >= BufferLength && !char.IsHighSurrogate(character))
                )
                    Flush();
            }
        }

        if (line.Length > 0)
            Flush();

        void Flush()
        {
            session.Log.Write($"{PrefixOf(rank)}{line}{(line[^1] is '\n' or '\r' ? "" : "\n")}");
            line.Clear();
        }
    }
}
